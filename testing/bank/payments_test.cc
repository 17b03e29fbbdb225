#include "testing/bank/payments.h"

#include <gtest/gtest.h>

#include "testing/bank/expect_no_failure.h"

namespace troupe::sim {
namespace {

TEST(bank_simulation_test, payments_between_entities_neither_make_nor_lose_money) {
  expect_no_failure(entity_payments, "--entities", 60, 20);
}

}  // namespace
}  // namespace troupe::sim
