#include <cstdio>

#include <gtest/gtest.h>

#include "testing/bank/customers.h"
#include "testing/runner.h"
#include "testing/seeds.h"

namespace troupe::sim {
namespace {

TEST(bank_simulation_test, a_replicated_actor_keeps_its_promises_under_faults) {
  runner_options o;
  o.seeds = seeds_to_run(150);
  o.seconds = 30;  // of real time, which matters with a sanitizer
  o.each.guests = bank_customers;
  o.guests_flag = "--bank";
  const auto s = run_seeds(o);
  std::printf("%s\n", to_string(s).c_str());
  for (const auto& f : s.failed)
    ADD_FAILURE() << f.why << "\nreplay: " << replay_command(o, f.seed);
  EXPECT_GT(s.sum.guests_answers, 50 * s.seeds);
}

}  // namespace
}  // namespace troupe::sim
