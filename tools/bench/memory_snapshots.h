// Snapshots without a disk, so that a log in memory can be purged.
#pragma once

#include <memory>

#include "absl/status/statusor.h"
#include "storage/snapshots/snapshot_store.h"

namespace troupe::bench {

absl::StatusOr<std::shared_ptr<storage::snapshot_store>> snapshots_in_memory();

}  // namespace troupe::bench
