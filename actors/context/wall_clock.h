// What time it is, as far as this node knows: the system's time when the node started, and the time
// that has passed since. So a clock that is set while the node runs moves no expiry. The leader
// compares the clocks of all nodes (actors/core/log_clock.h).
#pragma once

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

#include "../../proto/ids.h"

namespace troupe {

class wall_clock {
 public:
  // How far the system's time has moved since the node started, while the steady clock has not.
  struct jumps {
    std::chrono::milliseconds suspended{};  // the machine was, for so long in all
    std::chrono::milliseconds set{};        // the clock was, by so much in all
  };
  struct reading {
    log_time time;
    jumps since_start;

    // What the system's clock shows.
    log_time shown() const { return time + static_cast<uint64_t>(since_start.set.count()); }
  };

  // It is `now`, by the system's clock.
  explicit wall_clock(instant now);
  // It was `time` at the moment `at`. Without `jumped`, there are no jumps.
  wall_clock(log_time time, instant at, std::function<jumps()> jumped = nullptr)
      : time_(time), at_(at), jumped_(std::move(jumped)) {}

  reading read(instant now) const {
    const auto so_far = jumped_ ? jumped_() : jumps{};
    const auto passed = std::chrono::duration_cast<std::chrono::milliseconds>(now - at_).count();
    return {time_ + static_cast<uint64_t>(std::max<int64_t>(0, passed) + so_far.suspended.count()),
            so_far};
  }
  log_time operator()(instant now) const { return read(now).time; }

 private:
  log_time time_;
  instant at_;
  std::function<jumps()> jumped_;
};

}  // namespace troupe
