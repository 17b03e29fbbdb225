#include "actors/programs/sessions/wave_pacer.h"

#include <gtest/gtest.h>

namespace troupe {
namespace {

using namespace std::chrono_literals;

class wave_pacer_test : public testing::Test {
 protected:
  static constexpr size_t many = wave_pacer::min_calls;

  void send_busy_wave() {
    for (size_t i = 0; i < many; ++i) pacer_.on_sent(i, 1, began_);
    ASSERT_EQ(pacer_.pace_at(began_), pace::hold);
  }
  void answer_all(duration after) {
    for (size_t i = 0; i < many; ++i) pacer_.on_answered(i, began_ + after);
  }

  const instant began_{1s};
  wave_pacer pacer_{16};
};

TEST_F(wave_pacer_test, no_bundle_waits_while_few_are_in_flight) {
  for (size_t i = 0; i < 100; ++i) {
    const auto now = began_ + static_cast<int>(i) * 100us;
    if (i >= many - 1) pacer_.on_answered((i - (many - 1)) % 16, now);
    EXPECT_EQ(pacer_.pace_at(now), pace::free);
    pacer_.on_sent(i % 16, 1, now);
  }
}

TEST_F(wave_pacer_test, two_groups_with_many_calls_make_a_wave_but_one_does_not) {
  pacer_.on_sent(0, 100, began_);
  EXPECT_EQ(pacer_.pace_at(began_), pace::free);
  pacer_.on_sent(1, 1, began_);
  EXPECT_EQ(pacer_.pace_at(began_), pace::hold);
}

TEST_F(wave_pacer_test, the_next_wave_leaves_when_the_last_caller_has_returned) {
  send_busy_wave();
  answer_all(4ms);
  const auto now = began_ + 4ms;
  EXPECT_EQ(pacer_.awaited_requests(), many);
  pacer_.on_requests(many - 1);
  EXPECT_EQ(pacer_.pace_at(now), pace::hold);
  pacer_.on_requests(1);
  EXPECT_EQ(pacer_.pace_at(now), pace::release);
}

TEST_F(wave_pacer_test, no_wave_waits_for_a_group_that_has_left) {
  send_busy_wave();
  for (size_t i = 0; i < many; ++i) pacer_.leave(i);
  EXPECT_EQ(pacer_.pace_at(began_), pace::release);
}

TEST_F(wave_pacer_test, callers_that_do_not_return_cost_a_quarter_of_the_wave) {
  send_busy_wave();
  answer_all(4ms);
  EXPECT_EQ(pacer_.deadline(), began_ + 5ms);
  EXPECT_EQ(pacer_.pace_at(began_ + 5ms), pace::release);
}

TEST_F(wave_pacer_test, busy_cores_give_callers_more_time_but_no_more_than_the_longest_wave) {
  for (const auto& [taken, end] :
       {std::pair(1ms, duration(9ms)), {4ms, wave_pacer::longest_wave}}) {
    pacer_ = wave_pacer(16);
    send_busy_wave();
    for (size_t i = 0; i < many; ++i)
      pacer_.on_answered(i, began_ + taken, /*are_cores_busy=*/true);
    EXPECT_EQ(pacer_.deadline(), began_ + end);
  }
}

TEST_F(wave_pacer_test, the_fastest_group_bounds_the_wait_for_slow_ones) {
  send_busy_wave();
  EXPECT_EQ(pacer_.deadline(), began_ + wave_pacer::longest_wave);
  pacer_.on_answered(0, began_ + 1ms);
  EXPECT_EQ(pacer_.deadline(), began_ + 3ms);
  EXPECT_EQ(pacer_.pace_at(began_ + 3ms), pace::release);
  pacer_.on_sent(0, 1, began_ + 3ms);
  EXPECT_EQ(pacer_.pace_at(began_ + 3ms), pace::free) << "the slow ones are not in the new wave";
}

}  // namespace
}  // namespace troupe
