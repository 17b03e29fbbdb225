// Whether a thread has to wait for a core.
#pragma once

#include <chrono>

namespace troupe::runtime {

// Whether this thread has lately been ready to run without a core for more than half as long as it
// has run. It asks the kernel at most every 50 ms, and is false if that keeps no such statistics.
bool waits_for_core(std::chrono::steady_clock::time_point now);

}  // namespace troupe::runtime
