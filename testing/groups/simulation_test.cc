// Hosts with several groups, seed by seed. A failure prints the command that replays its seed.
#include "testing/groups/simulation.h"

#include <gtest/gtest.h>

#include "proto/trace.h"
#include "testing/seeds.h"

namespace troupe::sim {
namespace {

TEST(simulation_test, groups_keep_every_invariant_under_faults_and_come_to_rest) {
  auto o = group_runner_options();
  o.seeds = seeds_to_run(150);
  o.seconds = 20;
  const auto s = run_seeds(o);
  std::printf("%s\n", to_string(s).c_str());
  for (const auto& f : s.failed)
    ADD_FAILURE() << f.why << "\nreplay: " << replay_command(o, f.seed);
  // Groups that never do anything would violate no rule.
  EXPECT_GT(s.sum.ok_writes, 20 * s.seeds);
  EXPECT_GT(s.sum.ok_reads, 20 * s.seeds);
  EXPECT_GT(s.sum.elections, 4 * s.seeds);
}

TEST(simulation_test, the_same_seed_gives_the_same_trace) {
  trace::verbosity = -1;
  for (uint64_t seed = 1; seed <= 8; ++seed)
    EXPECT_EQ(simulate_groups(seed).trace, simulate_groups(seed).trace) << "seed " << seed;
}

}  // namespace
}  // namespace troupe::sim
