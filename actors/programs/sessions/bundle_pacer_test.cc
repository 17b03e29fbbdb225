#include "actors/programs/sessions/bundle_pacer.h"

#include <gtest/gtest.h>

namespace troupe {
namespace {

using namespace std::chrono_literals;

class bundle_pacer_test : public testing::Test {
 protected:
  void answer(size_t calls) {
    pacer_.on_sent(answered_ - 1ms);
    pacer_.on_answered(calls, answered_);
  }
  bool holds_next_request(duration later) {
    pacer_.on_request();
    return pacer_.holds(++calls_, answered_, /*has_earlier_bundle=*/false, answered_ + later)
        .has_value();
  }

  const instant answered_{1s};
  bundle_pacer pacer_;
  size_t calls_ = 0;
};

TEST_F(bundle_pacer_test, a_lone_caller_never_waits) {
  answer(1);
  EXPECT_FALSE(holds_next_request(0us));
}

TEST_F(bundle_pacer_test, callers_that_were_answered_together_share_the_next_bundle) {
  answer(3);
  EXPECT_TRUE(holds_next_request(10us));
  EXPECT_TRUE(holds_next_request(20us));
  EXPECT_FALSE(holds_next_request(30us));
}

TEST_F(bundle_pacer_test, callers_are_expected_for_half_the_time_of_their_bundle) {
  answer(3);
  EXPECT_FALSE(holds_next_request(500us));
}

TEST_F(bundle_pacer_test, only_a_small_bundle_waits_for_an_earlier_one_and_only_briefly) {
  EXPECT_TRUE(pacer_.holds(1, answered_, true, answered_));
  EXPECT_FALSE(pacer_.holds(bundle_pacer::many_calls, answered_, true, answered_));
  EXPECT_FALSE(pacer_.holds(1, answered_, true, answered_ + bundle_pacer::longest_wait));
}

}  // namespace
}  // namespace troupe
