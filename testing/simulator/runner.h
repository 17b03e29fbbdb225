// Runs seeds in a child process. A failed assertion ends only the child, and the parent reports the
// seed.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "testing/simulator/simulation.h"

namespace troupe::sim {

struct runner_options {
  uint64_t first = 1;
  uint64_t seeds = 100;
  simulation_options each;
  std::function<report(uint64_t seed)> run;  // if not empty, another simulation than `simulate`
  std::string guests_flag = "--redis";       // with which //testing:simulate has those of `each`
  std::string replay;  // if not empty, this and the seed repeat a failure, in place of that program
  bool verbose = false;
  bool stop_at_failure = true;
  double seconds = 1e9;  // begins no more seeds after this real time
};

struct failed_seed {
  uint64_t seed = 0;
  std::string why;
};

struct summary {
  uint64_t seeds = 0;
  double seconds = 0;
  report sum;  // the sums of all counters
  std::vector<failed_seed> failed;
};

summary run_seeds(const runner_options& o);
// The command that repeats one failure.
std::string replay_command(const runner_options& o, uint64_t seed);
std::string to_string(const summary& s);

}  // namespace troupe::sim
