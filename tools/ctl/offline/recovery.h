// What the log of one node still has of a lost cluster, and the new cluster that continues from it.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "actors/core/membership.h"
#include "storage/offline/refound.h"
#include "storage/snapshots/snapshot_file.h"

namespace troupe::tools {

struct remains {
  node_id node;
  vote voted;
  log_id last;
  uint64_t commands = 0;
  log_index snapshot;        // it has all up to this entry; the commands follow it
  core::membership members;  // the effective ones in this log
  log_id members_at;
  std::optional<storage::lost_entries> lost;  // the entries that corruption took
};

// Reads the whole log of `node`. Where its beginning was purged, `snapshot` has what was there.
// kFailedPrecondition, with one line, when no cluster can be bootstrapped from the log: it is
// empty, lacks its beginning, or has no membership with this node. Other errors are those of the
// log.
absl::StatusOr<remains> read_remains(storage::log_storage& log, node_id node,
                                     const std::optional<storage::snapshot_meta>& snapshot = {});

// As plan_new_cluster, for this node.
storage::refounding new_cluster(const remains& r, const std::string& address, log_index seed_end,
                                uint64_t incarnation);

// The text that an operator reads before confirming.
std::string explanation(const remains& r, const std::string& dir);
// The text that stays in the new data directory.
std::string record_of(const remains& r, const std::string& dir, absl::Time when);

}  // namespace troupe::tools
