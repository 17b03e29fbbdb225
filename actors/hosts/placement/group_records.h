// Compares the groups in the cluster map with those that the hosts have. No clock or I/O.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "actors/hosts/placement/planner.h"
#include "troupe/proto/host.pb.h"

namespace troupe::planning {

struct group_review {
  proto::ClusterMapCommand::Records changes;
  std::vector<proto::ClusterMap::Group> jobs;  // to be created or removed
  std::vector<std::string> lost, pinned;
  std::string missing;  // one of `lost` that nobody has removed, and that may return
};

struct catalog_facts {
  // Whether the planner's host has recorded the end of this generation.
  std::function<bool(const std::string& name, uint64_t generation)> was_removed;
  std::function<bool(const std::string& kind)> is_permanent;  // as in group_kind
};

group_review review_groups(const proto::ClusterMap& cluster_map, const cluster_state& cluster,
                           const plan& next, const catalog_facts& own);

}  // namespace troupe::planning
