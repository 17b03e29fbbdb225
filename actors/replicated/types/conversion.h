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
  // `written` and `wanted` are schema::bytes. `name` is that of the type, and begins each error.
  static absl::StatusOr<conversion> between(std::string_view written, std::string_view wanted,
                                            std::string name);

  // Whether the wanted type reads all written values as they are, with no conversion.
  bool keeps_bytes() const { return keeps_bytes_; }
  // Converts one value. Fails if the value uses a field or alternative that the wanted type lacks.
  // Fields that were appended to the outermost struct are not added: the reader fills them in.
  absl::StatusOr<std::string> operator()(std::string_view bytes) const;

 private:
  schema written_, wanted_;
  std::string name_;
  bool keeps_bytes_ = true;
};

}  // namespace troupe::codec
