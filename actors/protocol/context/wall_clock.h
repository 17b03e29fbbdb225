// What time it is, as far as this node knows: the system's time when the node started, and the time
// that has passed since. So a clock that is set while the node runs moves no expiry. The leader
// compares the clocks of all nodes (actors/core/log_clock.h).
#pragma once

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

#include "../../../proto/ids.h"
#include "../../core/clock_reading.h"

namespace troupe {

class wall_clock {
 public:
  using jumps = core::clock_jumps;
  using reading = core::clock_reading;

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
            so_far, now};
  }
  log_time operator()(instant now) const { return read(now).time; }

 private:
  log_time time_;
  instant at_;
  std::function<jumps()> jumped_;
};

}  // namespace troupe
