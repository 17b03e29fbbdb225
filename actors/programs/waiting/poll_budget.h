// When the next poll for changes may begin. That is at once, unless the polls of all groups
// together are so frequent that they had better gather changes.
//
// It has no actor or clock.
#pragma once

#include <utility>

#include "proto/ids.h"

namespace troupe {

class poll_budget {
 public:
  static constexpr duration interval = std::chrono::milliseconds(10);
  static constexpr size_t polls_per_interval = 32;

  // The pauses of all groups end together, so their polls share the wake-ups of threads.
  duration pause_after_poll(instant now) {
    const auto end = now + interval - now.time_since_epoch() % interval;
    if (std::exchange(end_, end) != end) polls_ = 0;
    return ++polls_ > polls_per_interval ? end - now : duration();
  }

 private:
  instant end_;  // of the interval in which `polls_` were answered
  size_t polls_ = 0;
};

}  // namespace troupe
