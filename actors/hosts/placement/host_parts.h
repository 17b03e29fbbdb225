// The parts of a running host that its manager, its pages and its handle share. Thread safe. They
// do not keep the host running.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "actors/hosts/group_admin.h"
#include "actors/hosts/last_announcement.h"
#include "actors/hosts/replica_judge.h"
#include "actors/protocol/edge/exits.h"

namespace troupe::planning {

struct host_parts {
  // Whether that host has answered lately.
  bool reaches(node_id other) const;
  bool is_stopping() const;
  // It asks only hosts that answer pulses. So it waits for no dead one, and a copy of the cluster
  // does not reach the original. It must not outlive this object.
  group_admin admin(duration timeout) const;
  // The hosts on which a new group is created unless the caller names them.
  host_addresses founders_of(const std::string& group, const std::string& kind) const;

  // -- founding --

  // Whether the host is managed, empty and without a cluster, and its options name no other host.
  bool is_lone_newcomer() const;
  // Such a host may be the first one of a running cluster, after the loss of its disk. By this time
  // that cluster would have dialled it.
  instant end_of_listening() const;
  uint64_t own_or_new_cluster_id() const;
  // Why the host cannot create the program's groups yet; empty: it can.
  std::string why_unfounded() const;
  // That, last_announcement::why_unready, or why the host yields to another cluster.
  std::string why_unplaced() const;

  caf::actor_system* system = nullptr;
  std::shared_ptr<detail::admin_threads> threads;
  node_id id;
  uint64_t seed = 0;  // another one at each start
  instant started;
  core::timing timing;
  // These four are as in host_management and group_kind.
  duration replace_after{};
  size_t expect_hosts = 0;
  std::map<std::string, size_t> replicas_of_kind;
  std::set<std::string> permanent_kinds;
  std::shared_ptr<host_links> links;
  std::shared_ptr<replica_set> replicas;
  std::shared_ptr<monitoring::replica_judge> judge;
  std::shared_ptr<last_announcement> announcement;  // null unless the host is managed
  std::weak_ptr<host_context> context;
  caf::actor_addr root;
  troupe::exits exits;
};

}  // namespace troupe::planning
