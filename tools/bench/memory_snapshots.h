// Snapshots without a disk, so that a log in memory can be purged.
#pragma once

#include <memory>

#include "absl/status/statusor.h"
#include "storage/groups/group_storage.h"
#include "storage/snapshots/snapshot_store.h"

namespace troupe::bench {

absl::StatusOr<std::shared_ptr<storage::snapshot_store>> snapshots_in_memory();
// storage::groups_in_memory, with such snapshots for each group. They last while it is open.
std::shared_ptr<storage::group_storage> groups_with_snapshots_in_memory();

}  // namespace troupe::bench
