#include "proto/recent_batches.h"

#include <gtest/gtest.h>

namespace troupe {
namespace {

// Three batches of two entries each, 1 to 6.
std::vector<batch_ptr> three() {
  std::vector<batch_ptr> all;
  for (log_tail end; all.size() < 3; end = all.back()->tail()) {
    batch_builder b;
    b.add("a");
    b.add("b");
    all.push_back(b.seal(batch_kind::commands, {term(1), node_id(1)}, end));
  }
  return all;
}

recent_batches holding_three(byte_count most = no_bound, size_t least = 0) {
  recent_batches held(most, least);
  for (const auto& b : three()) held.add(b);
  return held;
}

TEST(recent_batches_test, an_entry_is_found_in_the_batch_that_holds_it) {
  const auto held = holding_three();
  EXPECT_EQ(held.first(), log_index(1));
  EXPECT_EQ(held.last(), log_index(6));
  EXPECT_EQ((*held.find(log_index(3)))->first_index(), log_index(3));
  EXPECT_EQ((*held.find(log_index(4)))->first_index(), log_index(3));
}

TEST(recent_batches_test, the_oldest_are_dropped_beyond_the_bound) {
  const auto size = three()[0]->size();
  EXPECT_EQ(holding_three(size + size.value).first(), log_index(3));
  EXPECT_TRUE(holding_three(byte_count(1)).empty());
  EXPECT_EQ(holding_three(byte_count(1), /*least=*/1).first(), log_index(5));
}

TEST(recent_batches_test, only_whole_batches_are_dropped) {
  auto held = holding_three();
  held.drop_until(log_index(3));
  EXPECT_EQ(held.first(), log_index(3));
  held.drop_until(log_index(6));
  EXPECT_TRUE(held.empty());
}

TEST(recent_batches_test, a_truncated_entry_takes_its_whole_batch_along) {
  auto held = holding_three();
  held.truncate_after(log_index(5));
  EXPECT_EQ(held.last(), log_index(4));
  held.truncate_after(log_index(0));
  EXPECT_TRUE(held.empty());
  EXPECT_EQ(held.last(), log_index());
  held.add(three()[0]);
  EXPECT_EQ(held.last(), log_index(2)) << "it begins again anywhere";
}

TEST(recent_batches_test, only_whole_batches_are_taken) {
  auto held = holding_three();
  const auto taken = held.take_until(log_index(5));
  ASSERT_EQ(taken.size(), 2u);
  EXPECT_EQ(taken[1]->last_index(), log_index(4));
  EXPECT_EQ(held.first(), log_index(5));
}

}  // namespace
}  // namespace troupe
