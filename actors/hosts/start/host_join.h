// What the option `join` does for a host that starts.
#pragma once

#include <memory>

#include "actors/hosts/start/waiting_room.h"
#include "storage/groups/group_storage.h"

namespace troupe {

struct joined_host {
  node_id id;
  std::shared_ptr<storage::group_storage> storage;
  bool has_used_raft_port = false;
  uint64_t founded_at = 0;  // as in proto::Standing
};

// Unless the data directory has a cluster already, waits without a limit until the host has joined
// one or must found one. `founds_alone` is as in node_config.
absl::StatusOr<joined_host> join_hosts(caf::actor_system& system, const member_options& options,
                                       const member_place& place, const security& how,
                                       bool founds_alone, waiting_room& room);

}  // namespace troupe
