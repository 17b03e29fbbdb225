#include "actors/replicated/sessions/round_pacer.h"

#include <gtest/gtest.h>

namespace troupe {
namespace {

using namespace std::chrono_literals;

class round_pacer_test : public testing::Test {
 protected:
  using fronts = std::vector<size_t>;
  static constexpr size_t many = round_pacer::many_bundles;

  // The fronts below `many` have a bundle in flight, and the next one waits.
  void begin_busy_round() {
    for (size_t i = 0; i < many; ++i) ASSERT_TRUE(pacer_.may_send(i, began_));
    ASSERT_FALSE(pacer_.may_send(many, began_));
  }
  void answer_all(duration after) {
    for (size_t i = 0; i < many; ++i) pacer_.on_answered(i, 1, began_ + after);
  }

  const instant began_{1s};
  round_pacer pacer_{16};
};

TEST_F(round_pacer_test, no_bundle_waits_while_few_are_in_flight) {
  for (size_t i = 0; i < 100; ++i) {
    const auto now = began_ + static_cast<int>(i) * 100us;
    if (i >= 3) pacer_.on_answered((i - 3) % 16, 1, now);
    EXPECT_TRUE(pacer_.may_send(i % 16, now));
  }
}

TEST_F(round_pacer_test, the_next_round_begins_when_the_last_caller_has_returned) {
  begin_busy_round();
  answer_all(4ms);
  const auto now = began_ + 4ms;
  EXPECT_FALSE(pacer_.may_send(0, now));
  for (size_t i = 1; i < many; ++i) EXPECT_TRUE(pacer_.on_request(0, now));
  EXPECT_EQ(pacer_.advance(now), fronts());
  EXPECT_FALSE(pacer_.on_request(0, now));
  EXPECT_EQ(pacer_.advance(now), fronts({many, 0}));
  EXPECT_TRUE(pacer_.may_send(0, now));
}

TEST_F(round_pacer_test, no_round_waits_for_a_front_that_has_left) {
  begin_busy_round();
  EXPECT_FALSE(pacer_.may_send(many + 1, began_));
  for (size_t i = 0; i <= many; ++i) pacer_.leave(i);
  EXPECT_EQ(pacer_.advance(began_), fronts{many + 1});
}

TEST_F(round_pacer_test, callers_that_do_not_return_cost_a_quarter_of_the_round) {
  begin_busy_round();
  answer_all(4ms);
  EXPECT_EQ(pacer_.take_deadline(), began_ + 5ms);
  EXPECT_EQ(pacer_.advance(began_ + 5ms), fronts{many});
}

TEST_F(round_pacer_test, the_fastest_shard_bounds_the_wait_for_slow_ones) {
  begin_busy_round();
  EXPECT_EQ(pacer_.take_deadline(), began_ + round_pacer::longest_round);
  EXPECT_EQ(pacer_.take_deadline(), std::nullopt);
  pacer_.on_answered(0, 1, began_ + 1ms);
  EXPECT_EQ(pacer_.take_deadline(), began_ + 3ms);
  EXPECT_EQ(pacer_.advance(began_ + 3ms), fronts{many});
  EXPECT_TRUE(pacer_.may_send(0, began_ + 3ms));
}

}  // namespace
}  // namespace troupe
