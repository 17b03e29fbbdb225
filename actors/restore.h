// Begins a new cluster with the state of a backup, as `ctl restore` does
// (tools/docs/reference/backup.md).
#pragma once

#include <string>

#include <absl/status/status.h>

#include "../proto/ids.h"

namespace troupe {

// Makes `data_dir`, which must be missing or empty, the data directory of a cluster whose only
// member is the node `id` at `address`. `file` is from snapshot_stream::save or from `ctl backup`.
//
// The new log begins above all indices that the old cluster can have reached by the clock, and
// above `after_index`. kFailedPrecondition if the clock is evidently wrong, and that is 0.
absl::Status restore_backup(const std::string& file, const std::string& data_dir, node_id id,
                            const std::string& address, log_index after_index = {});

}  // namespace troupe
