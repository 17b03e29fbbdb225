// One seed: hosts with several groups, under a random schedule and random faults. After that all
// faults and all requests end, and each group must come to rest by itself.
#pragma once

#include "testing/runner.h"

namespace troupe::sim {

report simulate_groups(uint64_t seed);

// For run_seeds.
runner_options group_runner_options();

}  // namespace troupe::sim
