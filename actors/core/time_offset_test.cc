#include "actors/core/time_offset.h"

#include <gtest/gtest.h>

namespace troupe::core {
namespace {

using namespace std::chrono_literals;

constexpr log_time log_now(43'200'000), hour_before(39'600'000);

TEST(time_offset_test, the_offset_follows_the_clocks_of_a_quorum_in_both_directions) {
  EXPECT_EQ(next_offset(0s, log_now, {hour_before, hour_before}), 1h);
  EXPECT_EQ(next_offset(1h, log_now, {log_now, log_now}), 0s);
}

TEST(time_offset_test, unknown_clocks_leave_the_offset_as_it_is) {
  EXPECT_EQ(next_offset(1h, log_now, {}), 1h);
}

TEST(time_offset_test, two_write_quorums_that_disagree_leave_the_offset_as_it_is) {
  for (const std::chrono::seconds offset : {0s, 3600s})
    EXPECT_EQ(next_offset(offset, log_now, {.least = log_now, .most = hour_before}), offset);
}

}  // namespace
}  // namespace troupe::core
