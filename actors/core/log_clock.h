// The time that a leader writes into its batches, so that whatever depends on time happens at the
// same entry on every node.
//
// It runs on from the newest batch that this node has seen, as the steady clock does, and jumps
// forward only to a time that the clocks of a quorum show. So a minute that somebody waits for
// never ends early because one clock was wrong, or because another node leads now.
//
// A node that starts again does not know how old its newest batch is. Its leader's next request
// tells it the time, or the voters that elect it do.
#pragma once

#include <algorithm>

#include "proto/ids.h"

namespace troupe::core {

class log_clock {
 public:
  log_clock() = default;
  // `newest`: the time of the last batch in the log at the start. Nobody knows how long ago it was.
  explicit log_clock(log_time newest) : time_(of(newest)) {}

  // False until this node knows of a batch with a time.
  bool runs() const { return time_ != duration::zero(); }

  // A leader's batch came now.
  void note(log_time t, instant now) {
    if (!t) return;
    time_ = of(t);
    at_ = now;
  }

  // It is at least `t` now.
  void catch_up(log_time t, instant now) {
    if (at(now) < t) note(t, now);
  }

  // About what time it is. 0: nobody knows.
  log_time at(instant now) const { return in_ms(time_ + passed(now)); }

  // The time for a batch that is sealed now. `agreed`: the clocks of a quorum show at least this;
  // 0: nobody knows. When the log is ahead of them by more than `offset` (time_offset.h), it goes a
  // little slower.
  log_time now(instant now, log_time agreed, duration offset = {}) {
    const duration step = passed(now);
    time_ += time_ - offset > of(agreed) && agreed ? step - step / 1000 : step;
    time_ = std::max(time_, of(agreed));
    at_ = now;
    return in_ms(time_);
  }

 private:
  static log_time in_ms(duration since_1970) {
    return log_time(static_cast<uint64_t>(since_1970 / std::chrono::milliseconds(1)));
  }
  // A peer may tell any number, and nanoseconds cannot hold all of them.
  static duration of(log_time t) {
    constexpr uint64_t most = 200ull * 365 * 24 * 3600 * 1000;
    return std::chrono::milliseconds(std::min(t.value, most));
  }
  duration passed(instant now) const { return std::max(now - at_, duration::zero()); }

  duration time_{};              // since 1970
  instant at_ = instant::max();  // when it was so; max: before this node started
};

}  // namespace troupe::core
