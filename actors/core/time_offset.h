// How far the time of the log is ahead of the members' clocks.
//
// The time of the log never goes back, so one start with a fast clock leaves it ahead for good.
// Durations do not mind that. A program that takes or shows dates converts them by this offset,
// before a command enters the log and after a result leaves it; so all replicas, of any version,
// still apply the same commands in the same way.
//
// The offset is a whole number of seconds, and changes only when it is wrong by most of one. So a
// date is read back as it was written, whichever node leads.
#pragma once

#include <algorithm>
#include <chrono>

#include "proto/ids.h"

namespace troupe::core {

// The clocks of one write quorum show at least `least`, those of another at most `most`.
struct clock_bounds {
  log_time least;  // 0: not known
  log_time most{UINT64_MAX};
};

// No offset is greater, whatever a peer says; nanoseconds hold it.
inline constexpr std::chrono::seconds max_time_offset = std::chrono::years(200);

// The offset that follows `offset` when the time of the log is `time`. A minority of the clocks
// moves it in neither direction.
inline std::chrono::seconds next_offset(std::chrono::seconds offset, log_time time,
                                        const clock_bounds& clocks) {
  using std::chrono::milliseconds;
  constexpr milliseconds tolerance(750);
  const auto ahead_of = [time](log_time clock) {
    constexpr uint64_t most = milliseconds(max_time_offset).count();
    return milliseconds(std::min(time.value - std::min(time, clock).value, most));
  };
  const auto least = ahead_of(clocks.most), most = ahead_of(clocks.least);
  // Write quorums need not intersect, so two may disagree. Then neither counts.
  if (least > most) return offset;
  if (least >= offset + tolerance) return std::chrono::round<std::chrono::seconds>(least);
  if (most <= offset - tolerance) return std::chrono::round<std::chrono::seconds>(most);
  return offset;
}

}  // namespace troupe::core
