// The thread by which a host takes part in managing the cluster. It creates the system group. While
// the host leads that, it surveys the hosts, plans, starts moves, and tells all hosts.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "actors/context/host_context.h"
#include "actors/edge/exits.h"
#include "actors/groups/last_announcement.h"
#include "actors/groups/replica_set.h"

namespace troupe::planning {

// They do not keep the host running.
struct host_parts {
  caf::actor_system* system = nullptr;
  node_id id;
  core::timing timing;
  duration replace_after{};
  std::map<std::string, size_t> replicas_of_kind;  // as in group_kind
  std::shared_ptr<host_links> links;
  std::shared_ptr<replica_set> replicas;
  std::shared_ptr<last_announcement> announcement;  // null unless the host is managed
  std::weak_ptr<host_context> context;
  exits exited;
};

// The thread ends with the host.
absl::Status start_manager(host_parts host);

// The hosts on which a new group is created unless the caller names them.
host_addresses founders_of(const std::string& group, const std::string& kind,
                           const host_parts& host);

}  // namespace troupe::planning
