#include "actors/programs/effects/delivery_loop.h"

#include <gtest/gtest.h>

#include "actors/programs/effects/news_poller.h"

namespace troupe {
namespace {

using namespace std::chrono_literals;

class delivery_loop_test : public testing::Test {
 protected:
  // An attempt of a new delivery fails after `took`, and the pause passes. Returns its timeout.
  duration fail_after(duration took, const std::string& to = "a") {
    EXPECT_TRUE(loop_.begin_delivery(to));
    const auto timeout = loop_.begin_attempt(to, now_);
    now_ += took;
    new_stalls_ += loop_.on_failure(to, to + " is down", now_) ? 1 : 0;
    now_ += 50ms;
    loop_.end_pauses(now_);
    return timeout;
  }
  void succeed(const std::string& to = "a") {
    EXPECT_TRUE(loop_.begin_delivery(to));
    loop_.on_acknowledged(to);
  }

  delivery_loop loop_{{.pause_after_failure = 50ms, .min_timeout = 2s, .max_timeout = 8s}};
  instant now_{1h};
  int new_stalls_ = 0;
};

TEST_F(delivery_loop_test, a_destination_is_busy_until_its_pause_is_over_and_holds_up_no_other) {
  EXPECT_TRUE(loop_.begin_delivery("a"));
  EXPECT_FALSE(loop_.begin_delivery("a"));
  loop_.on_failure("a", "down", now_);
  succeed("b");
  EXPECT_EQ(loop_.next_end_of_pause(), now_ + 50ms);
  loop_.end_pauses(now_ + 49ms);
  EXPECT_EQ(loop_.busy(), std::set<std::string>{"a"});
  loop_.end_pauses(now_ + 50ms);
  EXPECT_FALSE(loop_.is_busy("a"));
  EXPECT_FALSE(loop_.next_end_of_pause());
}

TEST_F(delivery_loop_test, a_timeout_doubles_the_next_up_to_the_bound_and_a_success_halves_it) {
  EXPECT_EQ(fail_after(1ms), 2s);
  EXPECT_EQ(fail_after(2s), 2s) << "a quick refusal changes nothing";
  EXPECT_EQ(fail_after(4s), 4s);
  EXPECT_EQ(fail_after(8s), 8s);
  EXPECT_EQ(fail_after(1ms), 8s);
  EXPECT_EQ(fail_after(1ms, "b"), 2s);
  succeed();
  EXPECT_EQ(fail_after(1ms), 4s);
  succeed();
  succeed();
  EXPECT_EQ(fail_after(1ms), 2s);
}

TEST_F(delivery_loop_test, failures_are_a_stall_when_they_have_lasted_without_progress) {
  fail_after(0ms);
  fail_after(1s);
  loop_.on_progress("a");
  fail_after(1s);
  fail_after(1s);
  EXPECT_TRUE(loop_.stalls().empty());
  fail_after(1s);
  fail_after(1s);
  EXPECT_EQ(loop_.stalls().at(0).why, "a is down");
  EXPECT_EQ(new_stalls_, 1);
  succeed();
  EXPECT_TRUE(loop_.stalls().empty());
}

TEST_F(delivery_loop_test, the_end_of_one_stall_does_not_hide_another) {
  for (const auto* to : {"a", "b", "a", "b"}) fail_after(2s, to);
  EXPECT_EQ(new_stalls_, 2);
  succeed("a");
  EXPECT_EQ(loop_.stalls().at(0).to, "b");
}

TEST_F(delivery_loop_test, a_stall_ends_when_nothing_waits_for_its_destination) {
  for (const auto* to : {"a", "b", "a", "b"}) fail_after(2s, to);
  EXPECT_EQ(loop_.stalls().size(), 2U);
  loop_.on_idle("a");
  EXPECT_EQ(loop_.failing(), std::set<std::string>{"b"});
  EXPECT_EQ(loop_.stalls().at(0).to, "b");
}

TEST(news_poller_test, one_poll_is_under_way_at_a_time_and_a_pause_follows_its_answer) {
  news_poller poller;
  const instant now(1h);
  ASSERT_TRUE(poller.begin_poll(now));
  EXPECT_FALSE(poller.begin_poll(now + 1h));
  poller.on_polled(log_index(7), now, 20ms);
  EXPECT_EQ(poller.polled(), log_index(7));
  EXPECT_FALSE(poller.begin_poll(now + 19ms));
  EXPECT_TRUE(poller.begin_poll(now + 20ms));
}

TEST(news_poller_test, the_pause_after_a_failure_counts_from_the_beginning_of_the_poll) {
  news_poller poller;
  const instant now(1h);
  ASSERT_TRUE(poller.begin_poll(now));
  poller.on_failure();
  EXPECT_EQ(poller.next_poll(), now + news_poller::pause_after_failure);
}

}  // namespace
}  // namespace troupe
