// How seldom the groups of a busy host send heartbeats, and how long its replicas wait for those of
// other hosts. The interval grows with the groups that are awake, so that all together send a
// bounded number each second. The pulses tell it to the other hosts.
//
// Thread safe, with one caller of update().
#pragma once

#include <algorithm>
#include <atomic>
#include <utility>

#include "actors/core/timing.h"

namespace troupe {

class heartbeat_pace {
 public:
  // A replica that misses so many heartbeats has stalled, although its host answers pulses.
  static constexpr int missed_heartbeats = 4;
  static constexpr duration per_group = std::chrono::microseconds(500);
  static constexpr duration longest = std::chrono::seconds(30);

  explicit heartbeat_pace(const core::timing& t)
      : shortest_(std::clamp(t.lease() / 2, t.heartbeat_interval, 3 * t.heartbeat_interval)) {}

  duration shortest() const { return shortest_; }
  duration interval(int64_t awake) const {
    return std::max(shortest_, std::min(awake * per_group, longest));
  }
  // The longest interval that a host has used lately; 0 if none was busy.
  duration peak() const { return peak_; }

  // `interval` is the longest of all hosts now. The peak falls slowly, since timers that were set
  // with a longer interval still run.
  void update(duration interval, instant now) {
    const auto passed = now - std::exchange(updated_, now);
    peak_ = std::max(std::min(interval, std::max(longest, shortest_)), peak() - passed / 2);
  }

 private:
  const duration shortest_;
  std::atomic<duration> peak_{};
  instant updated_;
};

}  // namespace troupe
