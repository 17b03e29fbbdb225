#include "actors/runtime/contention.h"

#include <cstdint>
#include <fstream>

namespace troupe::runtime {

bool waits_for_core(std::chrono::steady_clock::time_point now) {
  struct sample {
    std::chrono::steady_clock::time_point at;
    uint64_t ran_ns = 0, waited_ns = 0;
    bool waits = false;
  };
  constexpr std::chrono::milliseconds period(50);
  thread_local sample last;
  if (now < last.at + period) return last.waits;
  sample next{now};
  std::ifstream("/proc/thread-self/schedstat") >> next.ran_ns >> next.waited_ns;
  next.waits = 2 * (next.waited_ns - last.waited_ns) > next.ran_ns - last.ran_ns;
  return (last = next).waits;
}

}  // namespace troupe::runtime
