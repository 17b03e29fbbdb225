// The operator of simulated hosts that are not managed. It moves, removes and creates groups
// itself.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "testing/groups/host_operator.h"
#include "testing/groups/placement_plan.h"
#include "testing/simulator/cluster/scenario.h"

namespace troupe::sim {

class manual_operator final : public host_operator {
 public:
  manual_operator(const scenario& s, cluster& all);

  std::vector<further_group> groups() const override;
  void pursue() override;
  std::optional<duration> draw_change_interval() override;
  void change() override;
  bool can_lose(node_id id) const override;
  std::string obstacle() const override;
  uint64_t moves() const override { return moves_; }

 private:
  node_id any_host() { return chance_.one_of(hosts_); }
  std::set<node_id> some_hosts();

  const bool removes_groups_;
  cluster& cluster_;
  dice& chance_ = cluster_.chance();
  const std::vector<node_id> hosts_ = cluster_.ids();
  std::vector<placement_plan> plans_;  // one for each group
  std::map<node_id, uint64_t> disks_;  // how many each host has had, as the operator knows
  uint64_t moves_ = 0;
};

}  // namespace troupe::sim
