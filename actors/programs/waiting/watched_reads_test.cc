#include "actors/programs/waiting/watched_reads.h"

#include <gtest/gtest.h>

namespace troupe {
namespace {

class watched_reads_test : public testing::Test {
 protected:
  void add(uint64_t waiter, const watched_read& read) {
    reads_.add(read, waiter, [this, waiter](const watched_answer& a) {
      got_[waiter] += a.code == raft_errc::none ? a.result : "!";
    });
  }
  // Answers all reads that are due, and returns their number.
  int answer_all(const std::string& result) {
    int count = 0;
    for (; const auto next = reads_.begin_next(now_); ++count)
      reads_.on_answer(*next, {.result = result});
    return count;
  }

  const watched_read ann_{1, "ann"}, bob_{2, "bob"};
  watched_reads reads_;
  std::map<uint64_t, std::string> got_;
  instant now_;
};

TEST_F(watched_reads_test, equal_reads_share_a_repeat_and_only_a_new_answer_is_passed_on) {
  add(1, ann_);
  add(2, ann_);
  add(3, bob_);
  EXPECT_EQ(answer_all("a"), 2);
  for (const auto* result : {"a", "b", "a"}) {
    reads_.on_change(ann_.topic);
    EXPECT_EQ(answer_all(result), 1);
  }
  EXPECT_EQ(got_, (decltype(got_){{1, "aba"}, {2, "aba"}, {3, "a"}}));
}

TEST_F(watched_reads_test, a_new_waiter_gets_no_answer_of_a_read_that_has_begun_before_it) {
  add(1, ann_);
  ASSERT_TRUE(reads_.begin_next(now_));
  add(2, ann_);
  EXPECT_FALSE(reads_.begin_next(now_));
  reads_.on_answer(ann_, {.result = "old "});
  answer_all("new");
  EXPECT_EQ(got_, (decltype(got_){{1, "old new"}, {2, "new"}}));
}

TEST_F(watched_reads_test, a_change_during_a_read_repeats_it_and_so_does_its_age) {
  add(1, ann_);
  ASSERT_TRUE(reads_.begin_next(now_));
  reads_.on_change(ann_.topic);
  reads_.on_answer(ann_, {.result = "a"});
  now_ += std::chrono::seconds(1);
  EXPECT_EQ(answer_all("b"), 1);
  reads_.repeat_older(now_ - std::chrono::seconds(1));
  EXPECT_EQ(answer_all("c"), 0);
  reads_.repeat_older(now_);
  EXPECT_EQ(answer_all("d"), 1);
}

TEST_F(watched_reads_test, few_reads_run_at_once_and_those_behind_them_share_their_timeout) {
  for (uint64_t i = 0; i < 100; ++i) add(i, {1, std::to_string(i)});
  std::vector<watched_read> running;
  while (auto next = reads_.begin_next(now_)) running.push_back(*next);
  EXPECT_EQ(running.size(), watched_reads::max_running);
  for (const auto& read : running) reads_.on_answer(read, {raft_errc::outcome_unknown});
  EXPECT_EQ(got_.size(), 100U);
  EXPECT_EQ(answer_all("a"), 0);
}

TEST_F(watched_reads_test, a_read_is_forgotten_with_its_last_waiter_whatever_it_is_doing) {
  add(1, ann_);
  ASSERT_TRUE(reads_.begin_next(now_));
  add(2, bob_);
  reads_.remove(ann_, 1);
  reads_.remove(bob_, 2);
  reads_.on_answer(ann_, {});
  EXPECT_EQ(answer_all("a"), 0);
  EXPECT_TRUE(reads_.empty() && got_.empty());
}

TEST(change_ring_test, it_names_all_topics_after_a_position_or_says_that_it_cannot) {
  using topics = std::vector<change_topic>;
  change_ring ring;
  ring.reset(log_index(5));
  for (const auto& [at, topic] : {std::pair(6, 9), {7, 8}, {7, 9}}) ring.add(log_index(at), topic);
  EXPECT_EQ(ring.changed_after(log_index(4)), std::nullopt);
  EXPECT_EQ(ring.changed_after(log_index(5)), (topics{8, 9}));
  EXPECT_EQ(ring.changed_after(log_index(7)), topics());
  for (size_t i = 1; i < change_ring::capacity; ++i) ring.add(log_index(8), 1);
  EXPECT_EQ(ring.changed_after(log_index(6)), std::nullopt) << "half of entry 7 is forgotten";
  EXPECT_EQ(ring.changed_after(log_index(7)), topics{1});
}

}  // namespace
}  // namespace troupe
