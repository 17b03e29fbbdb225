// A file of lines, however an editor has saved it: a configuration, users or tokens.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace troupe::storage {

// Returns one byte more than `max_bytes` if the file is longer. An error does not name the path.
absl::StatusOr<std::string> read_bounded_file(const std::string& path, size_t max_bytes);

// Converts UTF-16 to UTF-8, drops a byte-order mark, and makes every line ending a line feed.
absl::StatusOr<std::string> decode_text(const std::string& bytes);

// Also removes no-break spaces, which text from a web page has.
absl::string_view trim_spaces(absl::string_view text);
bool is_comment(absl::string_view text);

}  // namespace troupe::storage
