// Helpers for files of an env.
#pragma once

#include <string>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "storage/env/env.h"

namespace troupe::storage {

// An input/output error (kUnknown) may pass, so a block is bad only after this many.
inline constexpr int max_read_attempts = 3;

// Calls `read` again while it returns an input/output error, and returns its last result.
auto retry_read(const auto& read, int attempts = max_read_attempts) {
  auto result = read();
  while (--attempts > 0 && absl::IsUnknown(result.status())) result = read();
  return result;
}

absl::StatusOr<std::string> read_file(env& files, const std::string& path);
// For a caller that needs all of the range: a bad block within it is an unreadable_error(). Repeats
// a failed read past the system's cache.
absl::StatusOr<std::string> read_with_retries(file& from, uint64_t offset, uint64_t length);
absl::StatusOr<bool> has_file(env& files, const std::string& dir, const std::string& name);
// A symbolic link counts as a file.
absl::StatusOr<bool> has_dir(env& files, const std::string& dir, const std::string& name);
// OK when there is no such file.
absl::Status remove_if_there(env& files, const std::string& path);
// Writes these bytes of the file again, as far as it has them, into new pages of the cache. The
// next sync then makes them durable even if an earlier one has failed.
absl::Status rewrite(file& which, uint64_t offset, uint64_t length);

}  // namespace troupe::storage
