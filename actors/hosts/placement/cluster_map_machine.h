// The state machine of the system group. It has what no survey of the hosts can tell: which hosts
// and groups there should be, what operators have asked for, and whether moves are paused.
#pragma once

#include "actors/hosts/group_kind.h"
#include "actors/hosts/host_survey.h"
#include "troupe/proto/host.pb.h"

namespace troupe::planning {

// They decide what is applied, so all versions must have the same numbers.
inline constexpr size_t max_zone_bytes = 128, max_address_bytes = 512, max_group_entry_bytes = 4096;
inline constexpr int max_hosts = 4096, max_groups = 100'000;

// A command that is past those limits, or names an unknown host, changes nothing.
void apply(const proto::ClusterMapCommand& command, proto::ClusterMap& to);
// Null if the cluster map lacks it.
const proto::ClusterMap::Host* find_host(const proto::ClusterMap& cluster_map, node_id id);

group_kind cluster_map_kind();

}  // namespace troupe::planning
