// Whole clusters of the real actors, seed by seed. A failure prints the command that replays its
// seed.
#include <gtest/gtest.h>

#include "proto/trace.h"
#include "testing/runner.h"
#include "testing/seeds.h"

namespace troupe::sim {
namespace {

// `most_seconds` limits the real time, which matters with a sanitizer.
summary expect_no_failure(uint64_t nodes, uint64_t seeds, double most_seconds,
                          bool machines_on_disk = false) {
  runner_options o;
  o.each.machines_on_disk = machines_on_disk;
  o.seeds = seeds;
  o.each.nodes = nodes;
  o.seconds = most_seconds;
  const auto s = run_seeds(o);
  std::printf("%s\n", to_string(s).c_str());
  for (const auto& f : s.failed)
    ADD_FAILURE() << f.why << "\nreplay: " << replay_command(o, f.seed);
  // A cluster that never does anything would violate no rule.
  EXPECT_GT(s.sum.ok_writes, 20 * s.seeds);
  EXPECT_GT(s.sum.ok_reads, 20 * s.seeds);
  EXPECT_GT(s.sum.elections, s.seeds);
  return s;
}

TEST(simulation_test, three_nodes_keep_every_invariant_under_faults) {
  expect_no_failure(3, seeds_to_run(200), 25);
}

TEST(simulation_test, five_nodes_keep_every_invariant_under_faults) {
  expect_no_failure(5, seeds_to_run(100), 25);
}

// All faults at once: operators change the membership, disks are lost, and clocks run wrong.
TEST(simulation_test, one_to_eight_nodes_come_and_go_and_keep_every_invariant) {
  const uint64_t seeds = seeds_to_run(700);
  const auto s = expect_no_failure(0, seeds, 75);
  EXPECT_GT(s.sum.changes, s.seeds);
  EXPECT_LE(s.sum.given_up, seeds / 100);
  // A slow machine runs too few seeds to tell how often the rarer things happen.
  if (s.seeds < seeds / 4) return;
  EXPECT_GT(s.sum.transfers, s.seeds / 4);
  EXPECT_GT(s.sum.wipes, s.seeds / 2);
  EXPECT_GT(s.sum.rots, s.seeds / 2);
  EXPECT_GT(s.sum.regained, s.seeds / 10);
  EXPECT_GT(s.sum.refused_directories, s.seeds / 10);
  EXPECT_GT(s.sum.rollbacks + s.sum.wiped_founders + s.sum.restores, s.seeds / 50);
}

// After a crash a machine has the state of some earlier moment.
TEST(simulation_test, machines_that_keep_their_state_over_restarts_keep_every_invariant) {
  expect_no_failure(0, seeds_to_run(200), 25, /*machines_on_disk=*/true);
}

TEST(simulation_test, the_same_seed_gives_the_same_trace) {
  trace::verbosity = -1;
  uint64_t last = 0;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    const auto once = simulate(seed), again = simulate(seed);
    EXPECT_EQ(once.trace, again.trace) << "seed " << seed;
    EXPECT_EQ(once.steps, again.steps) << "seed " << seed;
    EXPECT_NE(once.trace, last) << "seed " << seed << " is like the one before";
    last = once.trace;
  }
}

}  // namespace
}  // namespace troupe::sim
