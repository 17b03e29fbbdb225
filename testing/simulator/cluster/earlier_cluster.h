// What an earlier cluster at the same addresses has left. It had the same first membership, and so
// the same cluster id, but another founding id and other data directories.
#pragma once

#include "testing/simulator/cluster/cluster.h"

namespace troupe::sim {

// Turns a copy of a member's directory into that of the same member in the earlier cluster.
absl::Status make_earlier_directory(const cluster& c, node_id id, storage::memory_env& files);

// Does what raft::install_snapshot does with the earlier cluster's backup, at a node that runs. The
// backup ends some entries behind the node's log, and has the same leader.
void install_earlier_backup(cluster& c, node_id id, bool stream_has_founding);

}  // namespace troupe::sim
