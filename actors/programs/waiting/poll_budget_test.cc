#include "actors/programs/waiting/poll_budget.h"

#include <gtest/gtest.h>

namespace troupe {
namespace {

TEST(poll_budget_test, polls_follow_each_other_at_once_until_they_are_frequent) {
  poll_budget budget;
  const auto now = instant() + poll_budget::interval / 5;
  for (size_t i = 0; i < poll_budget::polls_per_interval; ++i)
    ASSERT_EQ(budget.pause_after_poll(now), duration());
  const auto pause = budget.pause_after_poll(now);
  EXPECT_EQ(now + pause, instant() + poll_budget::interval);
  EXPECT_EQ(budget.pause_after_poll(now + pause), duration());
}

}  // namespace
}  // namespace troupe
