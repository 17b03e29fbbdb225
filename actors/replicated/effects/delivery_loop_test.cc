#include "actors/replicated/effects/delivery_loop.h"

#include <gtest/gtest.h>

namespace troupe {
namespace {

using namespace std::chrono_literals;

class delivery_loop_test : public testing::Test {
 protected:
  delivery_loop::poll poll() { return loop_.begin_poll(now_).value(); }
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

  delivery_loop loop_{{.pause_between_polls = 2ms,
                       .pause_after_failure = 50ms,
                       .min_timeout = 2s,
                       .max_timeout = 8s}};
  instant now_{1h};
  int new_stalls_ = 0;
};

TEST_F(delivery_loop_test, one_poll_waits_for_the_next_entry_after_a_pause) {
  const auto first = poll();
  EXPECT_EQ(first.min_applied, log_index(1));
  EXPECT_FALSE(loop_.begin_poll(now_ + 1h));
  loop_.on_polled(first, log_index(7), now_);
  loop_.pause_polls(now_ + 20ms);
  EXPECT_FALSE(loop_.begin_poll(now_ + 19ms));
  now_ += 20ms;
  const auto second = poll();
  EXPECT_EQ(second.min_applied, log_index(8));
  loop_.on_polled(second, log_index(9), now_);
  EXPECT_EQ(loop_.next_poll(), now_ + 2ms);
}

TEST_F(delivery_loop_test, only_a_poll_that_fails_quickly_is_followed_by_a_pause) {
  loop_.on_poll_failed(poll());
  EXPECT_FALSE(loop_.begin_poll(now_ + 49ms));
  now_ += 50ms;
  const auto in_vain = poll();
  now_ += 5s;
  loop_.on_poll_failed(in_vain);
  EXPECT_EQ(poll().min_applied, log_index(1));
}

TEST_F(delivery_loop_test, a_poll_that_does_not_wait_follows_each_delivery_until_one_is_answered) {
  poll();
  succeed();
  const auto immediate = poll();
  EXPECT_FALSE(immediate.min_applied);
  EXPECT_FALSE(loop_.next_poll());
  loop_.on_poll_failed(immediate);
  now_ += 50ms;
  const auto again = poll();
  EXPECT_FALSE(again.min_applied);
  loop_.on_polled(again, log_index(7), now_);
  EXPECT_FALSE(loop_.next_poll()) << "the first poll still waits";
}

TEST_F(delivery_loop_test, no_poll_follows_a_delivery_whose_acknowledgement_brings_the_next_items) {
  delivery_loop loop({.acknowledgements_poll = true});
  ASSERT_TRUE(loop.begin_poll(now_));
  loop.begin_delivery("a");
  loop.on_acknowledged("a");
  EXPECT_FALSE(loop.next_poll());
}

TEST_F(delivery_loop_test, an_entry_is_polled_again_if_its_poll_left_out_a_free_destination) {
  loop_.begin_delivery("a");
  const auto without_a = poll();
  loop_.on_acknowledged("a");
  loop_.on_polled(poll(), log_index(7), now_);
  loop_.on_polled(without_a, log_index(8), now_);
  now_ += 20ms;
  EXPECT_EQ(poll().min_applied, log_index(8));
}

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

TEST(delivery_backoff_test, polls_that_find_nothing_become_rarer_until_the_next_delivery) {
  using std::chrono::milliseconds;
  delivery_loop loop(
      {.pause_between_polls = milliseconds(1), .longest_pause_between_polls = milliseconds(50)});
  const auto pause_after_poll_at = [&](int ms) {
    const auto at = instant() + milliseconds(ms);
    loop.on_polled({}, log_index(1), at);
    return (loop.next_poll().value_or(at) - at) / milliseconds(1);
  };
  EXPECT_EQ(pause_after_poll_at(0), 1);
  EXPECT_EQ(pause_after_poll_at(1000), 10);
  EXPECT_EQ(pause_after_poll_at(9000), 50);
  loop.begin_delivery("shard");
  EXPECT_EQ(pause_after_poll_at(9100), 1);
}

}  // namespace
}  // namespace troupe
