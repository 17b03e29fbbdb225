// How many random seeds a long test tries.
#pragma once

#include <cstdint>
#include <cstdlib>

namespace troupe {

// //testing:all_seeds_test sets the variable.
inline bool runs_all_seeds() { return std::getenv("TROUPE_ALL_SEEDS") != nullptr; }

// Usually the first tenth of them, rounded up.
inline uint64_t seeds_to_run(uint64_t all) { return runs_all_seeds() ? all : (all + 9) / 10; }

// Usually the first fiftieth, for seeds that simulate a whole cluster.
inline uint64_t cluster_seeds_to_run(uint64_t all) {
  return runs_all_seeds() ? all : (all + 49) / 50;
}

}  // namespace troupe
