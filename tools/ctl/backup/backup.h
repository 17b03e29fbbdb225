// Copies a member's snapshot into a local file, or to stdout; or converts it for Redis.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "storage/env/env.h"
#include "tools/ctl/common/command.h"

namespace troupe::tools {

// kFailedPrecondition when `path` is below the data directory of a node, which takes every file
// there for its own. `path` need not exist.
absl::Status check_outside_data_dirs(const std::string& path);

// Checks the name of a new backup. kInvalidArgument when it is empty; kFailedPrecondition when the
// file exists or would be below a node's data directory.
absl::Status check_backup_file(const std::string& file);

// Copies the newest snapshot of the connected node into `file`, which check_backup_file() has
// accepted. The file gets its name when it is complete, verified and durable.
absl::StatusOr<snapshot_name> copy_snapshot(session& s, const std::string& file);
// The same, but the file is in RDB, and cannot be stdout. `time_offset` is that of the node's
// status.
absl::StatusOr<snapshot_name> export_snapshot(session& s, const std::string& file,
                                              std::chrono::milliseconds time_offset);

// All of `ctl backup FILE`.
exit_code save_backup(session& s, const std::string& file);

// Has `fill` write a file under the name `part`. It becomes `file` once it is complete and durable.
using file_filler =
    std::function<absl::Status(storage::env& files, const std::string& part, storage::file& to)>;
absl::Status write_new_file(const std::string& file, const file_filler& fill);

absl::Status rename_durably(storage::env& files, const std::string& from, const std::string& to);

}  // namespace troupe::tools
