// Helpers for files of an env.
#pragma once

#include <string>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "storage/env/env.h"

namespace troupe::storage {

absl::StatusOr<std::string> read_file(env& files, const std::string& path);
// Repeats a read after an input/output error (kUnknown), which may pass. One that lasts is a bad
// block, and becomes kDataLoss. For files that are treated as corrupt then.
absl::StatusOr<std::string> read_with_retries(file& from, uint64_t offset, uint64_t length);
// The same for a whole file, where opening it may fail too.
absl::StatusOr<std::string> read_with_retries(env& files, const std::string& path);
absl::StatusOr<bool> has_file(env& files, const std::string& dir, const std::string& name);
// A symbolic link counts as a file.
absl::StatusOr<bool> has_dir(env& files, const std::string& dir, const std::string& name);
// OK when there is no such file.
absl::Status remove_if_there(env& files, const std::string& path);
// Writes these bytes of the file again, as far as it has them, into new pages of the cache. The
// next sync then makes them durable even if an earlier one has failed.
absl::Status rewrite(file& which, uint64_t offset, uint64_t length);

}  // namespace troupe::storage
