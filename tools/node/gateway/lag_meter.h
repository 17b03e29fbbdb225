// Decides whether a node follows its leader closely enough for the clients that wait for its
// machine. It counts ticks and has no clock, so a pause of this process is no lag.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>

#include "proto/ids.h"

namespace troupe::tools {

class lag_meter {
 public:
  // With a tick until the leader is asked, clients are told within two seconds of a write.
  static constexpr std::chrono::milliseconds tick{200}, max_lag{1600};

  void on_tick() {
    now_ += tick;
    while (missing_.size() > 1 && is_overdue(missing_[1])) missing_.pop_front();
  }
  // The commit index would not do: a long command delays all machines, and no client has its reply.
  // A leader vouches only for the time before it was cut off from its quorum.
  void on_leader_applied(log_index index, duration cut_off_for = {}) {
    answered_at_ = std::max(answered_at_, now_ - cut_off_for);
    missing_.push_back({index, now_});
  }
  void on_applied(log_index index) {
    std::erase_if(missing_, [index](const sample& s) { return s.index <= index; });
  }

  // It takes a leader that keeps answering: the last entries of a dead one wait for the election.
  bool is_behind() const { return lacks_old_entry() && missing_.size() > max_lag / tick / 2; }
  // For how long no leader with a quorum has answered.
  duration silence() const { return now_ - answered_at_; }
  bool may_be_stale() const { return lacks_old_entry() || silence() >= max_lag; }

 private:
  struct sample {
    log_index index;
    duration at;
  };

  bool is_overdue(const sample& s) const { return now_ - s.at >= max_lag; }
  bool lacks_old_entry() const { return !missing_.empty() && is_overdue(missing_.front()); }

  duration now_{0}, answered_at_{0};
  std::deque<sample> missing_;  // what the leader had applied, and this node has not; oldest first
};

}  // namespace troupe::tools
