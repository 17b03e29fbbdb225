#include "actors/board/wall_clock.h"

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
};

// The thread may be preempted between two readings, which would look like a jump.
system_clocks read_together() {
  system_clocks all;
  for (int tries = 0; tries < 5; ++tries) {
    all = {read_clock(CLOCK_MONOTONIC), read_clock(CLOCK_BOOTTIME), read_clock(CLOCK_REALTIME)};
    if (read_clock(CLOCK_MONOTONIC) - all.steady < std::chrono::microseconds(500)) break;
  }
  return all;
}

}  // namespace

wall_clock::wall_clock(instant now) : at_(now) {
  const auto first = read_together();
  time_ = log_time(std::max<int64_t>(1, duration_cast<milliseconds>(first.real).count()));
  jumped_ = [first] {
    const auto last = read_together();
    const auto passed = last.boot - first.boot;
    return jumps{duration_cast<milliseconds>(passed - (last.steady - first.steady)),
                 duration_cast<milliseconds>(last.real - first.real - passed)};
  };
}

}  // namespace troupe
