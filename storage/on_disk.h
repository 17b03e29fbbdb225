// The usual storage of a node: the durable engine on this machine's file system.
#pragma once

#include <memory>
#include <string>

#include <absl/status/statusor.h>

#include "../proto/ids.h"
#include "env/posix_env.h"
#include "log_storage.h"
#include "snapshots/snapshot_store.h"

namespace troupe::storage {

// Draws the random number of a new data directory.
uint64_t draw_incarnation();

// Opens the data directory of `node`, or sets up a new one. Cuts a corrupt log, to be repaired
// later (salvage.h). Errors as of durable_storage::open, and kFailedPrecondition when the engine on
// RocksDB wrote the directory (on_rocksdb.h).
absl::StatusOr<std::shared_ptr<log_storage>> open_on_disk(const std::string& dir, node_id node,
                                                          sync_mode sync = sync_mode::always);
// The same beside a machine that writes to this disk, too: the log leaves it so many bytes.
absl::StatusOr<std::shared_ptr<log_storage>> open_on_shared_disk(const std::string& dir,
                                                                 node_id node, sync_mode sync,
                                                                 byte_count left_free);

// Opens the snapshots in the data directory `dir`, whose log must stay open meanwhile: it holds the
// lock. Errors as of snapshot_store::open.
absl::StatusOr<std::shared_ptr<snapshot_store>> open_snapshots(const std::string& dir,
                                                               sync_mode sync = sync_mode::always);

}  // namespace troupe::storage
