#include "testing/bank/payments.h"

#include <gtest/gtest.h>

#include "testing/bank/expect_no_failure.h"
#include "testing/bank/wallet_payments.h"

namespace troupe::sim {
namespace {

TEST(bank_simulation_test, payments_between_entities_neither_make_nor_lose_money) {
  expect_no_failure(entity_payments, "--entities", 60, 20);
}

TEST(bank_simulation_test, the_wallets_of_the_tutorial_keep_every_cent_while_targets_refuse) {
  expect_no_failure(wallet_payments, "--wallets", 60, 20);
}

}  // namespace
}  // namespace troupe::sim
