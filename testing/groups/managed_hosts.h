// The operator of simulated hosts that manage themselves. Hosts come late, are switched off and are
// drained, moves are paused, and groups are pinned. Only the real planner moves replicas. What must
// hold:
//
// - no group ever has fewer voters than before, unless one has lost its disk;
// - at rest each group has three voters in as many zones as possible, and no other replica;
// - a drained or dead host is empty then, and the others of a zone differ by one replica at most.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "testing/groups/host_operator.h"
#include "testing/groups/rollout.h"
#include "testing/groups/stranger.h"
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
  // First one of: nothing, a rollout, or shrinking to three hosts and growing again. Then it
  // switches one host off for good, and may start a stranger there.
  bool change_at_rest() override;

  bool can_lose(node_id id) const override;
  std::string obstacle() const override;
  uint64_t moves() const override;

 private:
  using host_ids = std::set<node_id>;
  // The running hosts that have a replica; its metrics are empty if it has not started.
  using replicas = std::map<node_id, metrics>;

  std::map<std::string, replicas> survey() const;
  proto::Announcement newest_announcement() const;
  proto::ClusterMap newest_cluster_map() const { return newest_announcement().cluster_map(); }
  void start_founders();
  void send_orders();
  void send_wish(const group& g, const host_ids& voters);

  void lose_a_host();
  bool is_off(node_id id) const { return off_.contains(id); }
  void check_voters(const std::string& group, const metrics& m);
  host_ids usable_hosts() const;
  size_t count_zones(const host_ids& hosts) const;
  std::string obstacle_of(const replicas& group) const;

  cluster& cluster_;
  dice& chance_ = cluster_.chance();
  const std::vector<node_id> hosts_ = cluster_.ids();
  host_ids drained_;
  host_ids off_;  // at rest, until they have left the list
  bool has_ended_changes_ = false;
  std::deque<std::function<void()>> changes_at_rest_;
  std::optional<rollout> rollout_;
  std::optional<stranger> stranger_;
  bool is_paused_ = false;
  std::map<std::string, std::map<log_index, host_ids>> voters_;  // of committed memberships
};

}  // namespace troupe::sim
