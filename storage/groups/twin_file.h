// A small file that holds its content twice, with checksums and in different pages, so that one bad
// sector loses nothing. It is replaced as a whole. One thread at a time for each name.
#pragma once

#include <string>
#include <string_view>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "storage/env/env.h"

namespace troupe::storage {

// Atomic, and durable when it returns. An interruption may leave `.<name>` behind. A file that
// does not grow can be replaced on a full disk.
absl::Status write_twin_file(env& files, const std::string& dir, const std::string& name,
                             std::string_view content);
// Repairs a corrupt copy if it can. kNotFound when there is no such file, kDataLoss when both
// copies are corrupt or the file had another name, kUnimplemented when a newer Troupe wrote it.
absl::StatusOr<std::string> read_twin_file(env& files, const std::string& dir,
                                           const std::string& name);

}  // namespace troupe::storage
