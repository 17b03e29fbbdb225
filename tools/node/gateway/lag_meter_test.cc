#include "tools/node/gateway/lag_meter.h"

#include <gtest/gtest.h>

namespace troupe::tools {
namespace {

constexpr uint64_t ticks_below_two_seconds = std::chrono::seconds(2) / lag_meter::tick - 1;

void step(lag_meter& meter, uint64_t own, uint64_t leader) {
  meter.on_tick();
  meter.on_applied(log_index(own));
  meter.on_leader_applied(log_index(leader));
}

TEST(lag_meter, a_node_that_applies_old_entries_is_behind_until_it_has_caught_up) {
  lag_meter meter;
  for (uint64_t i = 1; i < 100; ++i) {
    step(meter, i, 1000 + i);
    EXPECT_EQ(meter.is_behind(), i >= ticks_below_two_seconds) << i;
  }
  step(meter, 1099, 1100);
  EXPECT_FALSE(meter.may_be_stale());
}

TEST(lag_meter, a_node_that_always_trails_by_a_moment_is_not_behind) {
  lag_meter meter;
  for (uint64_t i = 0; i < 100; ++i) step(meter, i, i + 3);
  EXPECT_FALSE(meter.may_be_stale());
}

TEST(lag_meter, without_a_leader_a_node_may_be_stale_but_is_not_behind) {
  lag_meter meter;
  for (uint64_t i = 0; i < ticks_below_two_seconds; ++i) meter.on_tick();
  EXPECT_TRUE(meter.may_be_stale());
  EXPECT_FALSE(meter.is_behind());
  step(meter, 0, 5);
  EXPECT_FALSE(meter.may_be_stale());
}

TEST(lag_meter, the_last_entry_of_a_dead_leader_does_not_put_a_node_behind) {
  lag_meter meter;
  step(meter, 4, 5);
  for (uint64_t i = 0; i < ticks_below_two_seconds; ++i) meter.on_tick();
  EXPECT_FALSE(meter.is_behind());
  step(meter, 4, 6);
  EXPECT_FALSE(meter.is_behind());
  EXPECT_TRUE(meter.may_be_stale());
}

TEST(lag_meter, the_answers_of_a_leader_that_is_cut_off_do_not_count) {
  lag_meter meter;
  for (uint64_t i = 1; i <= ticks_below_two_seconds; ++i) {
    meter.on_tick();
    meter.on_leader_applied(log_index(5), i * lag_meter::tick);
    meter.on_applied(log_index(5));
  }
  EXPECT_TRUE(meter.may_be_stale());
}

}  // namespace
}  // namespace troupe::tools
