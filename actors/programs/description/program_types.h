// The types of a program, as data. Nodes and clients compare them, and log
// entries and snapshots record them.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <absl/status/statusor.h>

#include "../../types/conversion.h"
#include "../../types/request_rules.h"
#include "entries.h"

namespace troupe {

struct message_type {
  std::string name;    // in the log
  std::string schema;  // codec::schema::bytes
  std::string result;  // the schema of the handler's value; empty if the program has no handler

  friend auto inspect(auto& f, message_type& t) { return f(t.name, t.schema, t.result); }
};

// Named parts that a format can gain without a new cluster version.
// A reader ignores the names that it does not know.
using format_appendix = std::map<std::string, std::string>;

// A state may consist of a map from keys to values for each of its *keyed types*. Such a type has
// versions of its own, and the log names of its messages are TYPE/MESSAGE or TYPE/ROLE/MESSAGE.
//
// By the name of a keyed type: an oldest and a newest version of it.
using keyed_version_ranges = std::map<std::string, std::pair<uint64_t, uint64_t>>;

// The log name of a keyed type and this make that of the message that lists its keys. The type is
// retired while that message is.
inline constexpr char listing_suffix[] = "/troupe::list_entities";

// How HTTP callers see a public message.
struct public_form {
  std::vector<std::string> type_names, message_names;  // as from names_of
  bool ignores_unknown_fields = false, has_times_as_text = false;
  codec::request_rules rules = {};  // for the message's schema; in an own part of the appendix

  friend auto inspect(auto& f, public_form& p) {
    return f(p.type_names, p.message_names, p.ignores_unknown_fields, p.has_times_as_text);
  }
};

struct program_types {
  static std::optional<program_types> parse(std::string_view bytes);
  std::string bytes() const;

  // Parses one of its schemas. In the program's own process, that has what the bytes lack too.
  std::optional<codec::schema> schema_from(const std::string& bytes) const;
  // Both return null if the program lacks the type; find_handled also if the type has no handler.
  const message_type* find(type_hash id) const;
  const message_type* find_handled(type_hash id) const;
  // Whether `other` is a different program: both have handlers, but none for the same message.
  bool is_other_than(const program_types& other) const;
  // Checks that this program can read the state and the messages of `writer`. Fails for a different
  // program, or for the first type that both have and that cannot be converted.
  absl::Status can_read(const program_types& writer) const;
  // Checks that this program can read every value of a type, in the same role, and its results.
  absl::Status check_covers(type_hash id, const message_type& other) const;
  absl::Status check_covers_state(const std::string& other) const;

  // An appendix travels as a type with the id `own_message`, which no release looks for.
  program_types with(const format_appendix& more) const;
  std::optional<format_appendix> take_appendix();
  // Snapshots have these parts of the appendix too.
  void save_public_forms(format_appendix& into) const;
  void load_public_forms(const format_appendix& from);

  std::map<type_hash, message_type> messages;
  std::string state_name;
  std::string state;                // the struct's schema; empty if the struct has no `inspect`
  std::set<type_hash> retired;      // bytes() has them in its appendix
  keyed_version_ranges keyed = {};  // what the program supports; also in the appendix
  // Whether the handler of each request is `const`; also in the appendix.
  std::map<type_hash, bool> is_read = {};
  // Also in the appendix. Nothing: the description is in the data of a release before 0.7.0.
  std::optional<std::map<type_hash, public_form>> public_forms = {};
  // By their bytes. Only the program's own process has these.
  std::map<std::string_view, const codec::schema*> own_schemas = {};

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
  enum class part { message, result, notice, client_result };

  translator() = default;
  // `written` is an encoded used_types. Types that it does not name count as equal to those of
  // `into`.
  translator(std::string_view written, const program_types& into, part which = part::message);

  // Whether the bytes of the type `id` need no conversion.
  bool keeps(type_hash id) const { return !conversions_.contains(id); }
  bool keeps_all() const { return conversions_.empty(); }
  // Whether the two types are versions of each other, though a value may not fit.
  bool are_related(type_hash id) const { return keeps(id) || conversions_.at(id).ok(); }
  // Precondition: !keeps(id).
  absl::StatusOr<std::string> convert(type_hash id, std::string_view bytes) const;
  // Unlike `convert`, these two take a whole entry or result, and also types that need no
  // conversion.
  absl::StatusOr<std::string> convert_entry(std::string_view entry) const;
  absl::StatusOr<std::string> convert_result(type_hash id, std::string_view result) const;

 private:
  std::map<type_hash, absl::StatusOr<codec::conversion>> conversions_;
};

// The used_types of all messages of a program, or of all results.
std::string all_types_of(const program_types& program, translator::part which);

}  // namespace troupe
