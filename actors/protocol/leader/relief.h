// The search for another leader while this node cannot serve, or another one is better off: its
// disk is full, its machine has no state or is stalled, or its disk is far slower than that of
// another voter. A node that is no better off declines. When all have declined, they are asked
// again after a pause.
#pragma once

#include <set>

#include "actors/core/backoff.h"
#include "actors/core/leadership.h"
#include "actors/protocol/leader/machine_watch.h"

namespace troupe {

class relief {
 public:
  relief(duration shortest_pause, const core::timing& timing, duration longest_command)
      : backoff_(shortest_pause, std::chrono::minutes(1)), machine_(timing, longest_command) {}

  machine_watch& machine() { return machine_; }

  bool may_ask(instant now) const { return now >= next_; }
  // The node to ask next, of those that are better off; 0: none for now.
  node_id choose(std::set<node_id> better_off, const core::leadership& protocol, instant now) {
    if (better_off.empty()) return {};
    for (const auto id : declined_) better_off.erase(id);
    if (const auto to = protocol.successor(now, better_off)) return to;
    declined_.clear();
    next_ = now + backoff_.next();
    return {};
  }
  void on_declined(node_id id) { declined_.insert(id); }
  // This node's disk or machine has changed.
  void begin_anew(instant now) {
    declined_.clear();
    next_ = now;
    backoff_.reset();
  }

 private:
  std::set<node_id> declined_;
  instant next_;
  core::backoff backoff_;
  machine_watch machine_;
};

}  // namespace troupe
