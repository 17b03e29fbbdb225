#include "actors/programs/sessions/wave_share.h"

#include <gtest/gtest.h>

namespace troupe {
namespace {

using namespace std::chrono_literals;

// Two fronts with two groups each, and a wave of writes with three calls to one group of each.
class wave_share_test : public testing::Test {
 protected:
  using enum wave_share::kind;

  void SetUp() override {
    first_.on_sent(writes, 0, 3, began_);
    second_.on_sent(writes, 0, 3, began_);
    for (auto* front : {&first_, &second_}) ASSERT_TRUE(rest_of(*front, began_).holds_writes);
  }
  static wave_share::rest rest_of(wave_share& front, instant now) {
    return front.rest_after(front.paces_at(now), now).value();
  }

  const instant began_{1s}, answered_ = began_ + 4ms;
  int first_wakes_ = 0, second_wakes_ = 0;
  const std::shared_ptr<shared_waves> all_ = make_shared_waves(4);
  wave_share first_{all_, 2, /*has_threads=*/false, [this] { ++first_wakes_; }};
  wave_share second_{all_, 2, /*has_threads=*/false, [this] { ++second_wakes_; }};
};

TEST_F(wave_share_test, reads_do_not_wait_for_a_wave_of_writes) {
  EXPECT_EQ(first_.paces_at(began_)[reads], pace::free);
  EXPECT_FALSE(rest_of(first_, began_).holds_reads);
}

TEST_F(wave_share_test, only_the_last_caller_that_returns_wakes_a_front_wherever_the_others_went) {
  first_.on_answered(writes, 0, answered_);
  second_.on_answered(writes, 0, answered_);
  EXPECT_EQ(rest_of(second_, answered_).until, answered_ + 1ms);
  for (int i = 0; i < 5; ++i) EXPECT_FALSE(second_.on_request());
  EXPECT_TRUE(first_.on_request());
  EXPECT_EQ(second_wakes_, 0);
  EXPECT_EQ(first_.paces_at(answered_)[writes], pace::release);
  EXPECT_EQ(second_wakes_, 1);
  EXPECT_EQ(first_wakes_, 0);
}

TEST_F(wave_share_test, a_front_that_wakes_late_still_joins_the_wave_once) {
  const auto now = began_ + wave_pacer::longest_wave;
  ASSERT_EQ(first_.paces_at(now)[writes], pace::release);
  first_.on_sent(writes, 0, 3, now);
  first_.on_sent(writes, 1, 3, now);
  EXPECT_EQ(first_.paces_at(now)[writes], pace::hold);
  EXPECT_EQ(second_.paces_at(now)[writes], pace::release);
  EXPECT_EQ(second_.paces_at(now)[writes], pace::hold);
}

TEST_F(wave_share_test, no_front_sleeps_through_a_wave_that_has_begun_since_it_has_looked) {
  const auto how = second_.paces_at(began_);
  const auto now = began_ + wave_pacer::longest_wave;
  ASSERT_EQ(first_.paces_at(now)[writes], pace::release);
  first_.on_sent(writes, 0, 3, now);
  first_.on_sent(writes, 1, 3, now);
  EXPECT_FALSE(second_.rest_after(how, began_));
}

}  // namespace
}  // namespace troupe
