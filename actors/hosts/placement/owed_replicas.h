// What a new host waits for before it is ready, and a new cluster before it has groups. Pure
// functions.
#pragma once

#include <map>
#include <string>

#include "actors/hosts/placement/planner.h"
#include "troupe/proto/host.pb.h"

namespace troupe::planning {

// By host; empty if it waits for nothing.
//
// A rollout takes the next host when this one is ready. Nothing may show whose place a new host has
// taken, so it waits until every group is whole, and then for its own share.
std::map<node_id, std::string> what_hosts_await(const cluster_state& cluster, const plan& next,
                                                bool is_paused);

// Empty once the expected hosts are up, and none of them waits for anything.
std::string what_first_groups_await(const proto::Announcement& last, size_t expected_hosts);

}  // namespace troupe::planning
