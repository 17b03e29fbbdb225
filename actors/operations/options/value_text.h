// Values of options, as people type them. tools/docs/redis/configuration.md lists the forms.
#pragma once

#include <optional>
#include <string>

#include "absl/strings/string_view.h"
#include "proto/ids.h"

namespace troupe::options {

// Decimal, or hexadecimal after "0x".
std::optional<uint64_t> parse_count(absl::string_view text);
// A number of bytes, or of bytes a second.
std::optional<byte_count> parse_size(absl::string_view text);
std::string text_of_size(byte_count size);

// These two return the spelling that Abseil reads: "true" for "On", "1m30s" for "1 min 30 s". What
// is no such value stays one that Abseil refuses.
std::string normalize_switch(absl::string_view text);
std::string normalize_duration(absl::string_view text);

}  // namespace troupe::options
