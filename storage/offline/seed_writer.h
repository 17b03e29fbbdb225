// Writes the seed of a new cluster (snapshots/seed.h).
#pragma once

#include "absl/status/status.h"
#include "storage/offline/refound.h"
#include "storage/snapshots/snapshot_store.h"

namespace troupe::storage {

// What is left of the old cluster.
struct seed_source {
  snapshot_reader* snapshot = nullptr;  // null: the log begins with entry 1
  log_storage* log = nullptr;           // null: nothing follows the snapshot
};

// Keeps the seed in `snapshots`, and makes `log` continue it. Both are empty before.
absl::Status begin_with_seed(const seed_source& from, const refounding& how,
                             snapshot_store& snapshots, log_storage& log);

}  // namespace troupe::storage
