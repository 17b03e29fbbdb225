#include "actors/entities/tasks/attempt_queue.h"

#include <gtest/gtest.h>

namespace troupe::entity_detail {
namespace {

using namespace std::chrono_literals;
using admitted = attempt_queue::admitted;

class attempt_queue_test : public testing::Test {
 protected:
  void offer(int count, uint64_t doubts = 0) {
    for (; count > 0; --count) queue_.offer(attempt_ptr(new task_attempt{.doubts = doubts}));
  }
  // Gives all turns that the worker has room for, and returns their number.
  size_t claim(size_t free, size_t busy, admitted which = admitted::ordinary) {
    size_t count = 0;
    for (; const auto a = queue_.give_turn(free, busy, which, now_); ++count) queue_.make_ready(a);
    return count;
  }
  uint64_t begin() { return queue_.begin(now_).first; }
  bool has_timeout() { return queue_.expire(now_ - 2s).has_value(); }

  attempt_queue queue_;
  instant now_{1h};
};

TEST_F(attempt_queue_test, a_slow_worker_gets_no_attempt_ahead_and_a_quick_one_more_and_more) {
  offer(100);
  ASSERT_EQ(claim(1, 0), 1U);
  const auto slow = begin();
  EXPECT_EQ(claim(0, 1), 0U);
  now_ += 1s;
  queue_.on_answer(slow, true, now_);
  for (const size_t ahead : {1, 2, 4, 8}) {
    EXPECT_EQ(claim(1, 0), ahead);
    while (queue_.has_ready()) queue_.on_answer(begin(), true, now_);
  }
}

TEST_F(attempt_queue_test, no_time_counts_while_an_actor_answers_the_attempts_before) {
  offer(10);
  ASSERT_EQ(claim(10, 0), 10U);
  while (queue_.has_ready()) begin();
  for (uint64_t number = 1; number <= 8; ++number) {
    now_ += 1s;
    EXPECT_FALSE(has_timeout());
    EXPECT_TRUE(queue_.on_answer(number, true, now_));
  }
  now_ += 2s;
  EXPECT_TRUE(has_timeout() && has_timeout());
  EXPECT_FALSE(queue_.on_answer(9, true, now_)) << "it is late";
  EXPECT_EQ(queue_.unanswered(), 1U);
}

TEST_F(attempt_queue_test, later_answers_do_not_keep_an_attempt_that_hangs_from_its_timeout) {
  offer(2);
  claim(2, 0);
  begin();
  const auto later = begin();
  now_ += 2s;
  queue_.on_answer(later, true, now_);
  EXPECT_TRUE(has_timeout());
}

TEST_F(attempt_queue_test, a_suspect_that_must_wait_holds_up_no_other) {
  offer(1, attempt_record::suspect_from);
  offer(1, attempt_record::alone_from);
  offer(2);
  EXPECT_EQ(claim(5, 0), 2U);
  EXPECT_FALSE(queue_.active_suspect());
  EXPECT_EQ(claim(5, 0, admitted::ordinary_or_suspect), 1U);
  EXPECT_TRUE(queue_.active_suspect());
  EXPECT_EQ(claim(5, 0, admitted::none), 0U);
  EXPECT_EQ(claim(5, 0, admitted::one_alone), 1U);
}

TEST_F(attempt_queue_test, the_runs_of_a_replaced_worker_do_not_occupy_the_new_one) {
  offer(2);
  claim(2, 0);
  const auto old = begin();
  queue_.on_new_worker();
  begin();
  EXPECT_TRUE(queue_.on_answer(old, false, now_));
  EXPECT_EQ(queue_.unanswered(), 1U);
}

}  // namespace
}  // namespace troupe::entity_detail
