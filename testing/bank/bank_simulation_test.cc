#include <gtest/gtest.h>

#include "testing/bank/customers.h"
#include "testing/bank/expect_no_failure.h"
#include "testing/bank/lock_users.h"
#include "testing/bank/orders.h"
#include "testing/bank/sagas.h"
#include "testing/bank/transfers.h"

namespace troupe::sim {
namespace {

TEST(bank_simulation_test, a_replicated_actor_keeps_its_promises_under_faults) {
  expect_no_failure(bank_customers, "--bank", 150, 50);
}

TEST(bank_simulation_test, transfers_between_two_groups_neither_make_nor_lose_money) {
  expect_no_failure(bank_transfers, "--transfers", 60, 20);
}

TEST(bank_simulation_test, workflows_conserve_stock_and_charge_once_and_waiters_get_the_newest) {
  expect_no_failure(workflow_orders, "--workflows", 60, 20);
}

TEST(bank_simulation_test, each_random_workflow_ends_and_no_step_acts_after_its_undo_step) {
  expect_no_failure(random_sagas, "--sagas", 30, 10);
}

TEST(bank_simulation_test, no_lock_has_two_holders) {
  expect_no_failure(lock_users, "--locks", 100, 5);
}

}  // namespace
}  // namespace troupe::sim
