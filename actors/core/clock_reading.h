// What the clocks of a node show at one moment. The core reads no clock, and is given this.
#pragma once

#include <chrono>

#include "../../proto/ids.h"

namespace troupe::core {

// How far the system's time has moved since the node started, while the steady clock has not.
struct clock_jumps {
  static constexpr std::chrono::milliseconds noise{2};  // of the readings

  std::chrono::milliseconds suspended{};  // total time for which the machine was suspended
  std::chrono::milliseconds set{};        // sum of the steps by which the clock was set
};

struct clock_reading {
  log_time time;  // the system's time at the node's start, and all that has passed since
  clock_jumps since_start;
  instant now = {};  // of the steady clock

  // What the system's clock shows.
  log_time shown() const { return time + static_cast<uint64_t>(since_start.set.count()); }
};

}  // namespace troupe::core
