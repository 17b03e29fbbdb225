// Makes an RDB file of a snapshot. It needs the memory of a machine on RocksDB, whatever the size
// of the data, and disk space for a copy.
#pragma once

#include <atomic>
#include <chrono>
#include <string>

#include "absl/status/status.h"
#include "actors/machine.h"

namespace troupe::kv {

// `from` is a snapshot of either machine. The copy is in a new directory in `scratch_dir`, and is
// removed at the end. `file` must not exist. It is synced on success, and removed after an error:
// one of `from`, of the disk, or kCancelled once `*stop` is true. `time_offset` is by how much the
// time of the log is ahead of the calendar (metrics::time_offset).
absl::Status export_rdb(snapshot_source& from, const std::string& scratch_dir,
                        const std::string& file, const std::atomic<bool>* stop = nullptr,
                        std::chrono::milliseconds time_offset = {});

}  // namespace troupe::kv
