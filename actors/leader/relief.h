// The search for another leader while this node cannot serve, or another one is better off: its
// disk is full, its machine has no state or is stalled, or its disk is far slower than that of
// another voter. A node that is no better off declines. When all have declined, they are asked
// again after a pause.
#pragma once

#include <set>

#include "actors/core/backoff.h"
#include "actors/leader/machine_watch.h"

namespace troupe {

class relief {
 public:
  relief(duration shortest_pause, const core::timing& timing, duration longest_command)
      : backoff_(shortest_pause, std::chrono::minutes(1)), machine_(timing, longest_command) {}

  machine_watch& machine() { return machine_; }
  void on_follower_disk(node_id id, bool full) {
    full ? void(full_.insert(id)) : void(full_.erase(id));
  }
  const std::set<node_id>& full_followers() const { return full_; }

  bool may_ask(instant now) const { return now >= next_; }
  const std::set<node_id>& declined() const { return declined_; }
  void on_declined(node_id id) { declined_.insert(id); }
  void on_all_declined(instant now) {
    declined_.clear();
    next_ = now + backoff_.next();
  }
  // This node's disk or machine has changed.
  void begin_anew(instant now) {
    declined_.clear();
    next_ = now;
    backoff_.reset();
  }

 private:
  std::set<node_id> declined_, full_;
  instant next_;
  core::backoff backoff_;
  machine_watch machine_;
};

}  // namespace troupe
