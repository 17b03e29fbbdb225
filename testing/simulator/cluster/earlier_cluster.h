// Makes the directories and backups that an earlier cluster at the same addresses has left behind.
// That cluster had the same first membership, and so the same cluster id, but another founding id
// and other data directories.
#pragma once

#include "testing/simulator/cluster/cluster.h"

namespace troupe::sim {

// Turns a copy of a member's directory into that of the same member in the earlier cluster.
absl::Status make_earlier_directory(const cluster& c, node_id id, storage::memory_env& files);

// Sends the earlier cluster's backup to a running node, as raft::install_snapshot does. The backup
// ends some entries after the node's last entry, and has the same leader as that entry.
void install_earlier_backup(cluster& c, node_id id, bool stream_has_founding);

}  // namespace troupe::sim
