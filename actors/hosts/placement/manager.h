// The thread by which a host takes part in managing the cluster. It creates the system group. While
// the host leads that, it surveys the hosts, plans, starts moves, and tells all hosts.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "actors/hosts/admin_threads.h"
#include "actors/hosts/host_context.h"
#include "actors/hosts/last_announcement.h"
#include "actors/hosts/replica_set.h"
#include "actors/protocol/edge/exits.h"

namespace troupe::planning {

// They do not keep the host running.
struct host_parts {
  // Whether that host has answered lately.
  bool reaches(node_id other) const;
  // Call it before creating a group. A managed host that starts empty and alone may be the first
  // host of a running cluster, after the loss of its disk. So this waits until that cluster would
  // have dialled it. If none has, the host begins a new one.
  void await_own_cluster() const;

  caf::actor_system* system = nullptr;
  std::shared_ptr<detail::admin_threads> threads;
  node_id id;
  uint64_t seed = 0;  // another one at each start
  instant started;
  core::timing timing;
  duration replace_after{};
  std::map<std::string, size_t> replicas_of_kind;  // as in group_kind
  std::shared_ptr<host_links> links;
  std::shared_ptr<replica_set> replicas;
  std::shared_ptr<last_announcement> announcement;  // null unless the host is managed
  std::weak_ptr<host_context> context;
  troupe::exits exits;
};

// The thread ends with the host.
absl::Status start_manager(const host_parts& host);

// The hosts on which a new group is created unless the caller names them.
host_addresses founders_of(const std::string& group, const std::string& kind,
                           const host_parts& host);

}  // namespace troupe::planning
