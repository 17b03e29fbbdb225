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
    std::chrono::milliseconds suspended{};  // total time for which the machine was suspended
    std::chrono::milliseconds set{};        // sum of the steps by which the clock was set
  };
  struct reading {
    log_time time;
    jumps since_start;

    // What the system's clock shows.
    log_time shown() const { return time + static_cast<uint64_t>(since_start.set.count()); }
  };

  // Starts at the current time of the system's clock. `now` is the same moment as an instant.
  explicit wall_clock(instant now);
  // Starts at `time`, which belongs to the moment `at`. `jumped` reports the jumps of the system's
  // time; if it is null, there are none.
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
