#include "actors/protocol/context/wall_clock.h"

#include <time.h>

namespace troupe {
namespace {

using std::chrono::duration_cast;
using std::chrono::milliseconds;

duration read_clock(clockid_t id) {
  timespec t{};
  ::clock_gettime(id, &t);
  return std::chrono::seconds(t.tv_sec) + duration(t.tv_nsec);
}

// The steady clock stands still while the machine is suspended; the boot clock does not.
struct system_clocks {
  duration steady{}, boot{}, real{};
  bool is_exact = false;
};

// Reads the three clocks at nearly the same moment. It tries again if the thread was preempted
// between two readings, since the gap would look like a jump.
system_clocks read_together() {
  system_clocks all;
  for (int tries = 0; tries < 5 && !all.is_exact; ++tries) {
    all = {read_clock(CLOCK_MONOTONIC), read_clock(CLOCK_BOOTTIME), read_clock(CLOCK_REALTIME)};
    all.is_exact = read_clock(CLOCK_MONOTONIC) - all.steady < std::chrono::microseconds(500);
  }
  return all;
}

// Returns cached readings, of which only the distances between the clocks are current. The cache is
// refreshed when the distance between the coarse clocks changes, since those clocks are much
// quicker to read.
system_clocks read_distances() {
  thread_local duration known{};
  thread_local system_clocks all;
  const auto distance = read_clock(CLOCK_REALTIME_COARSE) - read_clock(CLOCK_MONOTONIC_COARSE);
  if (std::exchange(known, distance) != distance || !all.is_exact) all = read_together();
  return all;
}

}  // namespace

wall_clock::wall_clock(instant now) : at_(now) {
  const auto first = read_together();
  time_ = log_time(std::max<int64_t>(1, duration_cast<milliseconds>(first.real).count()));
  jumped_ = [first] {
    const auto last = read_distances();
    const auto passed = last.boot - first.boot;
    return jumps{duration_cast<milliseconds>(passed - (last.steady - first.steady)),
                 duration_cast<milliseconds>(last.real - first.real - passed)};
  };
}

}  // namespace troupe
