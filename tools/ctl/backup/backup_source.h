// Reads a backup from a file, a pipe or a node.
#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "storage/snapshots/snapshot_stream.h"

namespace troupe::tools {

// In place of a file name: stdin or stdout.
inline constexpr char standard_stream[] = "-";

// `file` may be a pipe or `standard_stream`, so the backup can be read only once.
absl::StatusOr<std::unique_ptr<storage::snapshot_reader>> open_backup(const std::string& file);

}  // namespace troupe::tools
