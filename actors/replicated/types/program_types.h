// The types of a replicated actor's program, as data. Nodes and clients compare them, and log
// entries and snapshots record them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <absl/status/statusor.h>

#include "conversion.h"
#include "entries.h"

namespace troupe {

struct message_type {
  std::string name;    // in the log
  std::string schema;  // codec::schema::bytes
  std::string result;  // the same of its handler's value; empty: it has no handler here

  friend auto inspect(auto& f, message_type& t) { return f(t.name, t.schema, t.result); }
};

struct program_types {
  static std::optional<program_types> parse(std::string_view bytes);
  std::string bytes() const;

  // Null if it has none.
  const message_type* find(type_hash id) const;
  const message_type* find_handled(type_hash id) const;
  // Whether both have handlers, and none in common.
  bool is_other_than(const program_types& other) const;
  // Fails for the first type that both have, and that this program could not read from `writer`.
  absl::Status can_read(const program_types& writer) const;

  std::map<type_hash, message_type> messages;
  std::string state_name;
  std::string state;  // its schema; empty: it streams its own snapshots

  friend auto inspect(auto& f, program_types& p) { return f(p.messages, p.state_name, p.state); }
};

// The schemas of the messages in one envelope, by their ids.
struct used_type {
  std::string schema;
  uint64_t expected_result = 0;  // the hash of a schema; 0: the sender does not say

  friend auto inspect(auto& f, used_type& t) { return f(t.schema, t.expected_result); }
};
using used_types = std::map<type_hash, used_type>;

// Converts messages, or their results, of the types that an envelope names into a program's own.
class translator {
 public:
  enum class part { message, result };

  translator() = default;
  // `written`: encoded used_types. Others count as equal to the program's.
  translator(std::string_view written, const program_types& into, part which = part::message);

  // Whether the bytes of this type are right as they are.
  bool keeps(type_hash id) const { return !conversions_.contains(id); }
  // Precondition: !keeps(id).
  absl::StatusOr<std::string> convert(type_hash id, std::string_view bytes) const;
  // These two take whole entries and results, of any type.
  absl::StatusOr<std::string> convert_entry(std::string_view entry) const;
  absl::StatusOr<std::string> convert_result(type_hash id, std::string_view result) const;

 private:
  std::map<type_hash, absl::StatusOr<codec::conversion>> conversions_;
};

// The used_types of all messages of a program, or of all results.
std::string all_types_of(const program_types& program, translator::part which);

}  // namespace troupe
