// When a new host counts as ready, and when a new cluster may create its first groups. Pure
// functions, whose results are for people.
#pragma once

#include <map>
#include <string>

#include "actors/hosts/placement/planner.h"
#include "troupe/proto/host.pb.h"

namespace troupe::planning {

// A reason for each host that must not become ready yet. Kubernetes stops the next host of a
// rollout as soon as this one is ready, so a host that has just joined is ready only when:
// - every group has its replicas, since it is unknown which host the new one replaces;
// - its links to the other hosts work, in both directions;
// - no running move, and no move in `next`, brings it a further replica. While moves are paused,
//   `next` does not count.
std::map<node_id, std::string> why_hosts_are_unready(const cluster_state& cluster, const plan& next,
                                                     bool is_paused);

// Empty once the planner has announced that `expected_hosts` hosts are up, and all are ready.
std::string why_new_cluster_is_unready(const proto::Announcement& last, size_t expected_hosts);

}  // namespace troupe::planning
