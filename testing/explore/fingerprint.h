// A 64-bit hash of a node or a message, as it would be if the nodes had other ids.
#pragma once

#include <cstdint>
#include <vector>

#include "testing/explore/messages.h"

namespace troupe::explore {

// The new id of node N is at N. No node, 0, keeps its id.
using renaming = std::vector<uint64_t>;

class fingerprint {
 public:
  explicit fingerprint(const renaming& ids) : ids_(ids) {}

  template <class... Values>
  void add(const Values&... values) {
    (add_one(values), ...);
  }
  // `add_for(id)` for all nodes, in the order of their new ids.
  template <class Function>
  void add_for_each_node(Function add_for) {
    for (uint64_t id = 1; id < ids_.size(); ++id)
      add_for(node_id(static_cast<uint64_t>(std::ranges::find(ids_, id) - ids_.begin())));
  }
  uint64_t value() const { return hash_; }

 private:
  void add_one(uint64_t n);
  void add_one(node_id id) { add_one(ids_.at(id.value)); }
  void add_one(instant t) { add_one(static_cast<uint64_t>(t.time_since_epoch().count())); }
  void add_one(const leader_id& l) { add(l.in.value, l.node); }
  void add_one(const log_id& l) { add(l.leader, l.index.value); }
  void add_one(const vote& v) { add(v.leader, v.committed); }
  void add_one(const entries& log);
  void add_one(const message& m);

  const renaming& ids_;
  uint64_t hash_ = 0;
};

}  // namespace troupe::explore
