// How many random seeds a long test tries.
#pragma once

#include <cstdint>
#include <cstdlib>

namespace troupe {

// The first tenth of them, rounded up. //testing:all_seeds_test sets the variable, and so runs all.
inline uint64_t seeds_to_run(uint64_t all) {
  return std::getenv("TROUPE_ALL_SEEDS") != nullptr ? all : (all + 9) / 10;
}

}  // namespace troupe
