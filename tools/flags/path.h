// A flag that names a file or a directory, which may begin with `~/` (storage::expand_home).
#pragma once

#include <string>

#include "absl/strings/string_view.h"

namespace troupe::tools {

struct path {
  std::string text;
};

// Abseil finds these by their names.
bool AbslParseFlag(absl::string_view text, path* to, std::string* why);
std::string AbslUnparseFlag(const path& p);

}  // namespace troupe::tools
