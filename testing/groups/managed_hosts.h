// The operator of simulated hosts that manage themselves. Hosts come late, are switched off and are
// drained, and moves are paused. Only the real planner moves replicas. What must hold:
//
// - no group ever has fewer voters than before, the system group included;
// - at rest each group has three voters in as many zones as possible, and no other replica;
// - a drained or dead host is empty then, and the others of a zone differ by one replica at most.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "testing/groups/host_operator.h"
#include "testing/simulator/cluster/scenario.h"
#include "troupe/proto/host.pb.h"

namespace troupe::sim {

class managed_hosts final : public host_operator {
 public:
  managed_hosts(const scenario& s, cluster& all);

  std::vector<further_group> groups() const override;
  // It also checks the members.
  void pursue() override;
  std::optional<duration> draw_change_interval() override { return std::chrono::seconds(1); }
  void change() override;
  // All hosts may run again, moves go on, and at most one host stays drained.
  void end_changes() override;
  // Switches one host off for good.
  bool change_at_rest() override;

  bool can_lose(node_id id) const override;
  std::string obstacle() const override;
  uint64_t moves() const override;

 private:
  using host_ids = std::set<node_id>;
  // The running hosts that have a replica; its metrics are empty if it has not started.
  using replicas = std::map<node_id, metrics>;

  std::map<std::string, replicas> survey() const;
  proto::ClusterMap newest_cluster_map() const;
  void start_founders();
  void send_orders();
  void check_voters(const std::string& group, const metrics& m);
  host_ids usable_hosts() const;
  size_t count_zones(const host_ids& hosts) const;
  std::string obstacle_of(const replicas& group) const;

  cluster& cluster_;
  dice& chance_ = cluster_.chance();
  const std::vector<node_id> hosts_ = cluster_.ids();
  host_ids drained_;
  node_id lost_;
  bool is_paused_ = false;
  std::map<std::string, std::map<log_index, host_ids>> voters_;  // of committed memberships
};

}  // namespace troupe::sim
