// How the log of a node continues its newest snapshot.
#pragma once

#include <optional>

#include "absl/status/status.h"
#include "storage/log_storage.h"
#include "storage/snapshots/snapshot_store.h"

namespace troupe {

// The snapshot that a log continues.
struct log_beginning {
  std::optional<storage::snapshot_meta> newest;
  // A corrupt or missing snapshot that reaches the beginning of the log, when no newer one was
  // kept. An older one does not count: its members may not be the present ones.
  std::optional<storage::snapshot_meta> damaged;
  // Why neither the newest snapshot nor the log has all of the state; empty: they have it.
  std::string lost;
  std::string diverged = {};  // see snapshot_store::diverged
  log_index last = {};        // of the log
  log_index committed = {};   // as far as the log has it
};

// `snapshots` may be null. Errors as of check_joint, but with a snapshot store missing entries are
// none, because another node may have them.
absl::StatusOr<log_beginning> find_beginning(storage::log_storage& log,
                                             const storage::snapshot_store* snapshots);

// Makes log and snapshot one history when a node starts. A log without the snapshot's last entry
// starts again behind the snapshot: the node ended between keeping a snapshot and resetting its
// log, or corruption took the log from before that entry on. Errors as of check_joint.
absl::Status join(storage::log_storage& log, const std::optional<storage::snapshot_meta>& newest);
// The same without the checks, for a snapshot that find_beginning has found with nothing `lost`.
absl::Status join_checked(storage::log_storage& log,
                          const std::optional<storage::snapshot_meta>& newest);

// kDataLoss when entries between the two are missing, and with them the state that the log
// continues; kFailedPrecondition when the two belong to different clusters.
absl::Status check_joint(storage::log_storage& log,
                         const std::optional<storage::snapshot_meta>& newest);

// Whether `id` is an entry of the log, or the last entry that was purged.
bool holds(const storage::log_storage& log, const log_id& id);

}  // namespace troupe
