// Values of flags, as people type them. tools/docs/configuration.md lists the forms.
#pragma once

#include <string>

#include "absl/strings/string_view.h"
#include "proto/ids.h"

namespace troupe::tools {

// A flag that is a number of bytes, or of bytes a second.
struct byte_size {
  byte_count bytes;
};

// Abseil finds these by their names.
bool AbslParseFlag(absl::string_view text, byte_size* to, std::string* why);
std::string AbslUnparseFlag(byte_size size);

// These two return the spelling that Abseil reads: "true" for "On", "1m30s" for "1 min 30 s". What
// is no such value stays one that Abseil refuses.
std::string normalize_switch(absl::string_view text);
std::string normalize_duration(absl::string_view text);

}  // namespace troupe::tools
