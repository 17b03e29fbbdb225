#include <iostream>

#include <gtest/gtest.h>

#include "testing/explore/search.h"

namespace troupe::explore {
namespace {

class small_bounds_test : public testing::TestWithParam<named_setup> {};

TEST_P(small_bounds_test, no_state_breaks_a_rule) {
  const auto result = search(GetParam().small);
  std::cout << result;
  EXPECT_EQ(result.broken, "");
  EXPECT_TRUE(result.is_exhausted);
}

INSTANTIATE_TEST_SUITE_P(all, small_bounds_test, testing::ValuesIn(all_setups()),
                         [](const auto& p) { return p.param.name; });

TEST(search_test, quorums_that_do_not_meet_give_a_shortest_story) {
  const auto result = search({.nodes = 2, .quorum = "1 of (1,2)"});
  EXPECT_TRUE(result.broken.starts_with("election safety")) << result;
  EXPECT_EQ(result.story, (std::vector<std::string>{"node 1 campaigns in term 1, and leads",
                                                    "node 2 campaigns in term 1, and leads"}));
}

TEST(search_test, a_commit_that_no_election_quorum_must_know_is_found) {
  const auto result = search({.quorum = "read 2 write 1 of (1,2,3)"});
  EXPECT_TRUE(result.broken.starts_with("leader completeness")) << result;
}

TEST(search_test, symmetry_merges_at_most_the_six_renamings_of_a_state) {
  const auto merged = search({.terms = 1, .entries = 1}).states;
  const auto all = search({.terms = 1, .entries = 1, .uses_symmetry = false}).states;
  EXPECT_GT(all, 5 * merged);
  EXPECT_LE(all, 6 * merged);
}

TEST(search_test, a_search_that_stops_early_says_so) { EXPECT_FALSE(search({}, 100).is_exhausted); }

}  // namespace
}  // namespace troupe::explore
