// Redis clients of simulated clusters, seed by seed. A failure prints the command that replays its
// seed.
#include <cstdio>

#include <gtest/gtest.h>

#include "testing/redis/visitors.h"
#include "testing/seeds.h"
#include "testing/simulator/runner.h"

namespace troupe::sim {
namespace {

// Transactions, locks that expire and blocking pops. In some seeds the clocks of some nodes are
// wrong by an hour.
TEST(redis_simulation_test, redis_clients_get_true_answers_under_faults) {
  runner_options o;
  o.seeds = seeds_to_run(150);
  o.each.guests = redis_clients;
  const auto s = run_seeds(o);
  std::printf("%s\n", to_string(s).c_str());
  for (const auto& f : s.failed)
    ADD_FAILURE() << f.why << "\nreplay: " << replay_command(o, f.seed);
  EXPECT_GT(s.sum.guests_answers, 50 * s.seeds);
}

// A failure could not be replayed otherwise.
TEST(redis_simulation_test, the_same_seed_gives_the_same_trace) {
  simulation_options o;
  o.guests = redis_clients;
  for (uint64_t seed = 1; seed <= seeds_to_run(20); ++seed)
    EXPECT_EQ(simulate(seed, o).trace, simulate(seed, o).trace) << "seed " << seed;
}

}  // namespace
}  // namespace troupe::sim
