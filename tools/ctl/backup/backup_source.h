// Reads a backup from a file, a pipe or a node.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "storage/snapshots/snapshot_file.h"

namespace troupe::tools {

// In place of a file name: stdin or stdout.
inline constexpr char standard_stream[] = "-";

// Gives the next bytes of a stream; none at its end.
using stream_pieces = std::function<absl::StatusOr<std::string>()>;

// `name` stands for the stream in errors, which are as of snapshot_reader::open.
absl::StatusOr<std::unique_ptr<storage::snapshot_reader>> open_backup_stream(
    const std::string& name, stream_pieces next);
// `file` may be a pipe or `standard_stream`, so the backup can be read only once.
absl::StatusOr<std::unique_ptr<storage::snapshot_reader>> open_backup(const std::string& file);

}  // namespace troupe::tools
