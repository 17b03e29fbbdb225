// How much memory this process takes.
#pragma once

#include <unistd.h>

#include <cstdint>
#include <fstream>

namespace troupe {

// 0 where /proc is missing.
inline uint64_t resident_bytes() {
  std::ifstream file("/proc/self/statm");
  uint64_t all = 0, resident = 0;
  file >> all >> resident;
  return resident * static_cast<uint64_t>(::sysconf(_SC_PAGESIZE));
}

}  // namespace troupe
