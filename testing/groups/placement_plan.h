// An operator's plan for one group. Each call of pursue() sends the orders that group_admin would
// send next; they are idempotent, and their answers are not needed.
#pragma once

#include <set>

#include "testing/simulator/cluster/cluster.h"
#include "testing/simulator/cluster/host_site.h"

namespace troupe::sim {

class placement_plan {
 public:
  // Creates the group.
  placement_plan(cluster& all, const std::string& name, const std::set<node_id>& on);

  group& of() const { return *group_; }
  const std::set<node_id>& hosts() const { return wanted_; }
  bool is_removed() const { return wanted_.empty(); }

  // Only while is_done(). `from` may be 0, to add a voter; or `to`, to remove a replica.
  void move(node_id from, node_id to);
  void remove() {
    wanted_.clear();
    founders_.clear();
  }

  // Whether the other replicas can remove this one if its disk is lost now.
  bool can_lose(node_id id) const;

  void pursue();
  bool is_done() const;

  proto::HostRequest start_order(node_id on) const;

 private:
  bool must_stop(node_id on) const;
  bool must_start(node_id on) const;
  bool has_record(node_id on) const;
  void stop(node_id on);
  void change();

  cluster* cluster_;
  group* group_;
  std::set<node_id> wanted_, founders_;
  node_id from_, to_;    // of the move that is under way
  log_index last_move_;  // the membership that ended it
};

}  // namespace troupe::sim
