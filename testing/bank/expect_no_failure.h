// For tests: runs seeds of the simulation with these guests.
#pragma once

#include <cstdio>

#include <gtest/gtest.h>

#include "testing/seeds.h"
#include "testing/simulator/runner.h"

namespace troupe::sim {

inline void expect_no_failure(const invitation& guests, const char* flag, uint64_t seeds,
                              uint64_t answers_per_seed) {
  runner_options o;
  o.seeds = seeds_to_run(seeds);
  o.each.guests = guests;
  o.guests_flag = flag;
  const auto s = run_seeds(o);
  std::printf("%s\n", to_string(s).c_str());
  for (const auto& f : s.failed)
    ADD_FAILURE() << f.why << "\nreplay: " << replay_command(o, f.seed);
  EXPECT_GT(s.sum.guests_answers, answers_per_seed * s.seeds);
}

}  // namespace troupe::sim
