// Turns the bytes that one version of a type wrote into those that another version reads, or says
// which field keeps it from doing so. README.md has the rules.
#pragma once

#include <string>
#include <string_view>

#include <absl/status/statusor.h>

#include "schema.h"

namespace troupe::codec {

class conversion {
 public:
  enum class purpose {
    stored,  // for a value in the log or in a snapshot
    // For a message that enters the log. It gets all fields of the wanted type, and has no others,
    // so that no reader's own initial value or Protobuf field can change its meaning.
    logged,
    reply,  // for a result or notice, in which Protobuf may ignore the fields that the reader lacks
    client_reply,  // for a client's result, which loses the fields of any struct that it lacks
  };

  // `written` and `wanted` are schema::bytes. `name` is that of the type, and begins each error.
  static absl::StatusOr<conversion> between(std::string_view written, std::string_view wanted,
                                            std::string name, purpose use = purpose::stored);
  // As between(), which takes a narrower number for an older version of the type. This refuses it.
  static absl::Status check_not_narrower(std::string_view written, std::string_view wanted,
                                         const std::string& name);
  // Checks that `wanted` can read every value of `written`.
  static absl::Status check_covers(std::string_view written, std::string_view wanted,
                                   const std::string& name);
  // Names a field that `one` has beyond `written`, and to which `other` gives another initial
  // value; empty if there is none. If `written` is empty, it looks at the outermost fields.
  static std::string other_initial_value(std::string_view written, std::string_view one,
                                         std::string_view other);
  // For two versions of a field, each with the schema that has it.
  static bool has_same_initial_value(const schema& one, const schema::part& of_one,
                                     const schema& other, const schema::part& of_other);

  // Whether the wanted type reads all written values as they are, with no conversion.
  bool keeps_bytes() const { return keeps_bytes_; }
  // Converts one value. Fails if the value uses a field or alternative that the wanted type lacks,
  // or has a number that does not fit.
  // Only `logged` adds the fields that were appended to the outermost struct. Otherwise the reader
  // fills them in.
  absl::StatusOr<std::string> operator()(std::string_view bytes) const;

 private:
  schema written_, wanted_;
  std::string name_;
  purpose use_ = purpose::stored;
  bool keeps_bytes_ = true;
};

}  // namespace troupe::codec
