// One seed: a cluster of the real actors with a random schedule and random faults. After that all
// faults end, and the nodes must agree.
#pragma once

#include <cstdint>
#include <string>

#include "testing/simulator/guests.h"

namespace troupe::sim {

struct simulation_options {
  uint64_t nodes = 0;  // 3 or 5: a fixed membership; 0: the seed and the operators choose
  bool machines_on_disk = false;  // machines keep their state over restarts
  // Judge only the harm: what is in logs, in machines and in answers, but not whether each promise
  // was kept on the way. This shows that the schedules are harsh enough (mutation_test).
  bool harm_only = false;
  invitation guests;     // empty: none
  bool hosts = false;    // hosts of several groups in place of plain nodes; guests may choose it
  bool managed = false;  // the same, and they manage themselves
};

struct report {
  std::string failure;  // empty: all invariants held
  std::string scenario;
  uint64_t trace = 0;  // a hash over every step; the same for the same seed
  uint64_t steps = 0;
  uint64_t virtual_ms = 0;
  uint64_t operations = 0, ok_writes = 0, ok_reads = 0, refused = 0, unknown = 0;
  uint64_t guests_answers = 0;
  uint64_t committed = 0;  // entries
  uint64_t elections = 0, crashes = 0;
  uint64_t changes = 0, transfers = 0;  // that operators were told are done
  uint64_t placements = 0;  // moves, additions and removals of replicas of further groups
  uint64_t wipes = 0;
  uint64_t rots = 0;
  uint64_t read_errors = 0, bad_block_reads = 0;  // calls that failed once, and at a bad block
  uint64_t misdirected_writes = 0;
  uint64_t installs = 0;  // of snapshots
  uint64_t regained = 0;  // states that were loaded again after their snapshot was corrupt
  uint64_t clones = 0, rollbacks = 0, wiped_founders = 0, restores = 0;  // mistakes.h
  uint64_t earlier_clusters = 0;
  uint64_t refused_directories = 0;
  uint64_t given_up = 0;  // a membership came to need a disk at the moment of its loss
};

report simulate(uint64_t seed, const simulation_options& o = {});

}  // namespace troupe::sim
