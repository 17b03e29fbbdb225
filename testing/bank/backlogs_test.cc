#include "testing/bank/backlogs.h"

#include <gtest/gtest.h>

#include "testing/bank/expect_no_failure.h"

namespace troupe::sim {
namespace {

TEST(backlogs_test, all_committed_work_ends_once_and_in_order) {
  expect_no_failure(entity_backlogs, "--backlogs", 40, 20);
}

}  // namespace
}  // namespace troupe::sim
