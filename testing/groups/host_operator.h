// The operator of simulated hosts: it creates the further groups, and makes their replicas move.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "testing/groups/placement_plan.h"

namespace troupe::sim {

class host_operator {
 public:
  virtual ~host_operator() = default;

  // One for each further group.
  const std::vector<placement_plan>& plans() const { return plans_; }

  // Repeats the orders that have not taken effect.
  virtual void pursue() = 0;
  // Draws the mean time between two calls of change(); nothing: there are none in this run.
  virtual std::optional<duration> draw_change_interval() = 0;
  virtual void change() = 0;
  virtual void end_changes() {}
  // A last change, after which the groups must come to rest again. False if there is none.
  virtual bool change_at_rest() { return false; }

  // Whether all groups would survive the loss of this host's disk now.
  virtual bool can_lose(node_id id) const = 0;
  // Empty if all replicas are where they should be.
  virtual std::string obstacle() const = 0;
  virtual uint64_t moves() const = 0;

 protected:
  void add_group(cluster& all, const std::set<node_id>& on) {
    plans_.emplace_back(all, "g" + std::to_string(plans_.size() + 1), on);
  }

  std::vector<placement_plan> plans_;
};

}  // namespace troupe::sim
