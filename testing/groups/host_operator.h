// The operator of simulated hosts: it creates the further groups, and makes their replicas move.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "testing/simulator/cluster/cluster.h"

namespace troupe::sim {

struct further_group {
  group* of = nullptr;
  bool is_removed = false;
};

// They are counted from 1.
inline std::string name_of_further_group(size_t number) { return "g" + std::to_string(number); }

class host_operator {
 public:
  virtual ~host_operator() = default;

  virtual std::vector<further_group> groups() const = 0;

  // Repeats the orders that have not taken effect.
  virtual void pursue() = 0;
  // Draws the mean time between two calls of change(); nothing: there are none in this run.
  virtual std::optional<duration> draw_change_interval() = 0;
  virtual void change() = 0;
  virtual void end_changes() {}
  // A further change, after which the groups must come to rest again. False if there is none.
  virtual bool change_at_rest() { return false; }

  // Whether all groups would survive the loss of this host's disk now.
  virtual bool can_lose(node_id id) const = 0;
  // Empty if all replicas are where they should be.
  virtual std::string obstacle() const = 0;
  virtual uint64_t moves() const = 0;
};

}  // namespace troupe::sim
