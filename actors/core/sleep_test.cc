#include "actors/core/sleep.h"

#include <gtest/gtest.h>

#include "actors/core/acceptor.h"
#include "actors/core/leadership.h"

namespace troupe::core {
namespace {

class sleep_test : public testing::Test {
 protected:
  static constexpr timing times = {};
  static constexpr node_id second{2}, third{3};
  static constexpr vote elected{{term(1), node_id(1)}, true};

  void answer(node_id from, bool asleep, instant sent) {
    leader_.on_acked(from, {}, sent, 0, now_);
    sleep_.on_answer(from, asleep, sent);
  }
  bool sleeps() { return sleep_.try_to_sleep(leader_, now_); }

  instant now_{std::chrono::seconds(1)};
  const membership members_ =
      membership::of_majority({{node_id(1), "a"}, {second, "b"}, {third, "c"}});
  leadership leader_{elected, members_, {}, {}, {times}, now_};
  leader_sleep sleep_{times.lease(), now_};
};

TEST_F(sleep_test, a_leader_sleeps_when_all_followers_that_answer_have_agreed) {
  now_ += times.lease();
  sleep_.doze(now_);
  answer(second, true, now_);
  answer(third, false, now_);
  EXPECT_FALSE(sleeps());
  answer(third, true, now_);
  EXPECT_TRUE(sleeps());
}

TEST_F(sleep_test, a_silent_follower_is_awaited_for_a_lease_and_a_quorum_for_ever) {
  sleep_.doze(now_);
  answer(second, true, now_);
  EXPECT_FALSE(sleeps());
  now_ += times.lease();
  auto alone = sleep_;
  alone.on_answer(second, false, now_);
  EXPECT_FALSE(alone.try_to_sleep(leader_, now_));
  EXPECT_TRUE(sleeps());
}

TEST_F(sleep_test, pulses_keep_a_leader_active_until_the_stall_timeout_but_renew_no_lease) {
  constexpr auto stall_timeout = std::chrono::seconds(5);
  answer(second, false, now_);
  now_ += stall_timeout;
  ASSERT_FALSE(leader_.active(now_));
  for (const auto id : {second, third}) leader_.on_host_alive(id, now_, stall_timeout);
  EXPECT_TRUE(leader_.active(now_));
  EXPECT_FALSE(leader_.leased(now_));
  EXPECT_TRUE(leader_.is_alive(second, now_));
  EXPECT_FALSE(leader_.answers(second, now_));
  EXPECT_FALSE(leader_.is_alive(third, now_));
  now_ += times.lease();
  leader_.on_host_alive(second, now_, stall_timeout);
  EXPECT_FALSE(leader_.active(now_));
}

TEST_F(sleep_test, an_agreement_from_before_the_last_work_does_not_count) {
  const auto earlier = now_;
  sleep_.doze(earlier);
  answer(second, true, earlier);
  now_ += times.heartbeat_interval;
  sleep_.wake(now_);
  sleep_.doze(now_);
  answer(second, true, earlier);
  answer(third, true, now_);
  EXPECT_FALSE(sleeps());
}

TEST_F(sleep_test, a_leader_that_wakes_takes_requests_but_has_no_lease) {
  answer(second, true, now_);
  now_ += std::chrono::hours(1);
  leader_.on_woken(second, now_);
  EXPECT_TRUE(leader_.active(now_));
  EXPECT_FALSE(leader_.leased(now_));
}

TEST_F(sleep_test, a_follower_counts_its_timeout_from_the_last_pulse) {
  acceptor follower({.id = second, .saved = elected}, times, vote_mode::advanced, now_, {});
  follower.fall_asleep(/*has_leader=*/true);
  now_ += std::chrono::hours(1);
  EXPECT_TRUE(follower.lease_live(now_));
  follower.wake(now_ - times.lease() / 2);
  EXPECT_EQ(follower.leased_until(), now_ + times.lease() / 2);
  EXPECT_FALSE(follower.lease_live(now_ + times.lease() / 2));
}

TEST_F(sleep_test, only_a_drowsy_leader_falls_asleep) {
  now_ += times.lease();
  sleep_.doze(now_);
  answer(second, true, now_);
  answer(third, true, now_);
  ASSERT_TRUE(sleeps());
  EXPECT_FALSE(sleeps()) << "it sleeps already";
}

TEST_F(sleep_test, after_a_sleep_a_silent_follower_is_awaited_again) {
  now_ += times.lease();
  sleep_.doze(now_);
  answer(second, true, now_);
  ASSERT_TRUE(sleeps());
  sleep_.wake(now_);
  sleep_.doze(now_);
  answer(second, true, now_);
  EXPECT_FALSE(sleeps());
}

}  // namespace
}  // namespace troupe::core
