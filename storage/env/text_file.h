// A file of lines, however an editor has saved it: a configuration, users or tokens.
#pragma once

#include <chrono>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace troupe::storage {

// A file that is written in place is empty or cut short for a moment, which must revoke nothing.
// So a reader waits this long, and reads it again.
inline constexpr std::chrono::milliseconds time_to_finish_writing(250);

// Returns one byte more than `max_bytes` if the file is longer. An error does not name the path.
// kResourceExhausted: the process lacks descriptors or memory, which says nothing about the file.
absl::StatusOr<std::string> read_bounded_file(const std::string& path, size_t max_bytes);

// The bytes are UTF-8, or UTF-16 if a byte-order mark says so. Returns UTF-8 without that mark, in
// which every line ending is a line feed.
absl::StatusOr<std::string> decode_text(const std::string& bytes);

// Also removes no-break spaces, which text from a web page has.
absl::string_view trim_spaces(absl::string_view text);
bool is_comment(absl::string_view text);
// The trimmed line, up to a '#' that follows a space outside quotes. Empty for a comment line.
absl::string_view without_comment(absl::string_view line);

}  // namespace troupe::storage
