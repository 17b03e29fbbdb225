// Tests a state machine in Troupe's seeded simulation: real nodes with crashes, partitions, disk
// faults, snapshots and changes of the members, in virtual time. After every log entry and every
// loaded snapshot, each replica is compared with the first one that got there.
#pragma once

#include <functional>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include <absl/status/status.h>

#include "../../actors/machine.h"

namespace troupe {

struct machine_trial {
  // A new, empty machine. It must keep nothing over a restart.
  std::function<std::shared_ptr<troupe::machine>()> machine;
  std::function<std::string(std::mt19937_64& rng)> command;
  // Their answers are compared, besides results and digests. A machine without a digest needs them.
  std::vector<std::string> queries = {};
  // The machine of the release before. Nodes begin with it, and are upgraded and rolled back at
  // random. In the end all must run the newest version.
  std::function<std::shared_ptr<troupe::machine>()> older = {};
  uint64_t seeds = 20;  // the environment variable TROUPE_SEED chooses a single one
};

// An error names the seed, the first index at which replicas differ, and the command that repeats
// it. The seeds run in a child process, so call it before the test starts threads.
absl::Status simulate_machine(const machine_trial& trial);

}  // namespace troupe
