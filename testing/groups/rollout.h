// Gives each managed host an empty disk in turn, as a StatefulSet does. It looks at nothing but the
// readiness of the hosts, so a host that is ready too early costs a group its majority.
#pragma once

#include <vector>

#include "testing/simulator/cluster/cluster.h"

namespace troupe::sim {

class rollout {
 public:
  rollout(cluster& all, std::vector<node_id> hosts) : cluster_(all), left_(std::move(hosts)) {}

  void pursue();
  // Empty when it is done.
  const std::string& obstacle() const { return obstacle_; }

 private:
  cluster& cluster_;
  std::vector<node_id> left_;
  node_id current_;
  std::string obstacle_ = "the rollout begins";
};

}  // namespace troupe::sim
