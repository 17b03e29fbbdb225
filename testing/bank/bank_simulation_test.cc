#include <cstdio>

#include <gtest/gtest.h>

#include "testing/bank/customers.h"
#include "testing/bank/lock_users.h"
#include "testing/bank/transfers.h"
#include "testing/seeds.h"
#include "testing/simulator/runner.h"

namespace troupe::sim {
namespace {

void expect_no_failure(const invitation& guests, const char* flag, uint64_t seeds,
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

TEST(bank_simulation_test, a_replicated_actor_keeps_its_promises_under_faults) {
  expect_no_failure(bank_customers, "--bank", 150, 50);
}

TEST(bank_simulation_test, transfers_between_two_groups_neither_make_nor_lose_money) {
  expect_no_failure(bank_transfers, "--transfers", 60, 20);
}

TEST(bank_simulation_test, no_lock_has_two_holders) {
  expect_no_failure(lock_users, "--locks", 100, 5);
}

}  // namespace
}  // namespace troupe::sim
