// What the option `join` does for a host: at its first start, and at each later one.
#pragma once

#include <memory>

#include "actors/hosts/placement/host_parts.h"
#include "actors/hosts/start/waiting_room.h"
#include "storage/groups/group_storage.h"

namespace troupe {

struct joined_host {
  node_id id;
  std::shared_ptr<storage::group_storage> storage;
  bool has_used_raft_port = false;
};

// Unless the data directory has a cluster already, waits without a limit until the host has joined
// one or must found one.
absl::StatusOr<joined_host> join_hosts(caf::actor_system& system, const member_options& options,
                                       const member_place& place, const security& how,
                                       waiting_room& room);

// Starts a thread that looks for the cluster at `options.join` whenever no planner reports to the
// host. All addresses that it knows may be outdated.
absl::Status keep_in_touch(const planning::host_parts& host, const member_options& options,
                           const security& how);

}  // namespace troupe
