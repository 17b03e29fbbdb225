// Whole clusters of the real actors, seed by seed. A failure prints the command that replays its
// seed.
#include <algorithm>

#include <gtest/gtest.h>

#include "proto/trace.h"
#include "testing/seeds.h"
#include "testing/simulator/runner.h"

namespace troupe::sim {
namespace {

summary expect_no_failure(uint64_t nodes, uint64_t seeds, const simulation_options& each = {}) {
  runner_options o;
  o.each = each;
  o.seeds = seeds;
  o.each.nodes = nodes;
  const auto s = run_seeds(o);
  std::printf("%s\n", to_string(s).c_str());
  for (const auto& f : s.failed)
    ADD_FAILURE() << f.why << "\nreplay: " << replay_command(o, f.seed);
  EXPECT_EQ(s.seeds, seeds);
  // A cluster that never does anything would violate no rule.
  EXPECT_GT(s.sum.ok_writes, 20 * s.seeds);
  EXPECT_GT(s.sum.ok_reads, 20 * s.seeds);
  EXPECT_GT(s.sum.elections, s.seeds);
  // A few seeds may lack the rarer faults by chance.
  if (!runs_all_seeds()) return s;
  EXPECT_GT(s.sum.read_errors, s.seeds / 4);
  EXPECT_GT(s.sum.bad_block_reads, 0);
  EXPECT_GT(s.sum.misdirected_writes, 0);
  return s;
}

TEST(simulation_test, three_nodes_keep_every_invariant_under_faults) {
  expect_no_failure(3, cluster_seeds_to_run(500));
}

TEST(simulation_test, five_nodes_keep_every_invariant_under_faults) {
  expect_no_failure(5, cluster_seeds_to_run(250));
}

// All faults at once: operators change the membership, disks are lost, and clocks run wrong.
TEST(simulation_test, one_to_eight_nodes_come_and_go_and_keep_every_invariant) {
  const uint64_t seeds = cluster_seeds_to_run(1000);
  const auto s = expect_no_failure(0, seeds);
  EXPECT_GT(s.sum.changes, s.seeds);
  EXPECT_LE(s.sum.given_up, std::max<uint64_t>(seeds / 100, 1));
  if (!runs_all_seeds()) return;
  EXPECT_GT(s.sum.transfers, s.seeds / 4);
  EXPECT_GT(s.sum.wipes, s.seeds / 2);
  EXPECT_GT(s.sum.rots, s.seeds / 2);
  EXPECT_GT(s.sum.regained, s.seeds / 10);
  EXPECT_GT(s.sum.refused_directories, s.seeds / 10);
  EXPECT_GT(s.sum.rollbacks + s.sum.wiped_founders + s.sum.restores, s.seeds / 50);
  EXPECT_GT(s.sum.earlier_clusters, s.seeds / 50);
}

// The same faults and mistakes, while further groups sleep, move, and are removed and created.
TEST(simulation_test, hosts_of_several_groups_keep_every_invariant_and_come_to_rest) {
  const uint64_t seeds = cluster_seeds_to_run(300);
  const auto s = expect_no_failure(0, seeds, {.hosts = true});
  EXPECT_LE(s.sum.given_up, 1 + seeds / 100);
  if (!runs_all_seeds()) return;
  EXPECT_GT(s.sum.changes, s.seeds / 2);
  EXPECT_GT(s.sum.placements, s.seeds / 4);
  EXPECT_GT(s.sum.rots, s.seeds / 4);
  EXPECT_GT(s.sum.wipes, 0);
  EXPECT_GT(s.sum.refused_directories, 0);
}

TEST(simulation_test, hosts_that_manage_themselves_shrink_no_group_and_come_to_rest) {
  const uint64_t seeds = cluster_seeds_to_run(250);
  const auto s = expect_no_failure(0, seeds, {.managed = true});
  EXPECT_LE(s.sum.given_up, 1 + seeds / 100);
  EXPECT_GT(s.sum.placements, 5 * s.seeds);
  if (!runs_all_seeds()) return;
  EXPECT_GT(s.sum.wipes, 0);
}

// After a crash a machine has the state of some earlier moment.
TEST(simulation_test, machines_that_keep_their_state_over_restarts_keep_every_invariant) {
  expect_no_failure(0, cluster_seeds_to_run(500), {.machines_on_disk = true});
}

TEST(simulation_test, the_same_seed_gives_the_same_trace) {
  trace::verbosity = -1;
  uint64_t last = 0;
  for (uint64_t seed = 1; seed <= 1 + cluster_seeds_to_run(60); ++seed) {
    const simulation_options o{.hosts = seed % 6 == 2, .managed = seed % 6 == 3};
    const auto once = simulate(seed, o), again = simulate(seed, o);
    EXPECT_EQ(once.trace, again.trace) << "seed " << seed;
    EXPECT_EQ(once.steps, again.steps) << "seed " << seed;
    EXPECT_NE(once.trace, last) << "seed " << seed << " is like the one before";
    last = once.trace;
  }
}

}  // namespace
}  // namespace troupe::sim
