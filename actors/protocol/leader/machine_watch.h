// Tells a leader that its state machine is stalled, and which followers' machines are ahead of it.
// The machine may hang, or get no thread because other actors of the program occupy them all.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "actors/core/timing.h"

namespace troupe {

class machine_watch {
 public:
  // A transfer interrupts clients, so one long command or query must not cause it.
  machine_watch(const core::timing& timing, duration longest_command)
      : timeout_(std::max<duration>(2 * timing.lease(), std::chrono::seconds(2)) +
                 longest_command) {}

  // `applied`: how far the machine is now. True: send it a probe, and report the answer.
  bool look(log_index applied, instant now) {
    const bool idle = !waiting_since_;
    if (std::exchange(applied_, applied) != applied || idle) waiting_since_ = now;
    return idle;
  }
  void on_probe_answered() { waiting_since_.reset(); }
  void on_follower(node_id id, log_index applied) { followers_[id] = applied; }

  // It has neither answered nor applied anything for long.
  bool stalled(instant now) const { return waiting_since_ && now >= *waiting_since_ + timeout_; }
  log_index applied() const { return applied_; }
  // As far as it has reported.
  log_index applied_at(node_id follower) const {
    const auto found = followers_.find(follower);
    return found != followers_.end() ? found->second : log_index();
  }
  std::set<node_id> ahead() const {
    std::set<node_id> ids;
    for (const auto& [id, applied] : followers_)
      if (applied > applied_) ids.insert(id);
    return ids;
  }

 private:
  duration timeout_;
  log_index applied_;
  std::optional<instant> waiting_since_;
  std::map<node_id, log_index> followers_;
};

}  // namespace troupe
