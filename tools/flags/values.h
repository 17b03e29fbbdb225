// Sizes as Abseil's flags.
#pragma once

#include <string>

#include "absl/strings/string_view.h"
#include "actors/operations/options/value_text.h"
#include "proto/ids.h"

namespace troupe::tools {

// A flag that is a number of bytes, or of bytes a second.
struct byte_size {
  byte_count bytes;
};

// Abseil finds these by their names.
bool AbslParseFlag(absl::string_view text, byte_size* to, std::string* why);
std::string AbslUnparseFlag(byte_size size);

}  // namespace troupe::tools
