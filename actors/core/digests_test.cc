#include "actors/core/digests.h"

#include <gtest/gtest.h>

namespace troupe::core {
namespace {

std::set<node_id> nodes_numbered(std::initializer_list<uint64_t> numbers) {
  std::set<node_id> all;
  for (const auto n : numbers) all.emplace(n);
  return all;
}

// Of nodes 1, 2, and so on. The first three are voters.
digest_verdict verdict_on(std::initializer_list<state_digest> digests) {
  std::map<node_id, state_digest> all;
  for (const auto& digest : digests) all.emplace(node_id(all.size() + 1), digest);
  return compare(all, nodes_numbered({1, 2, 3}));
}

TEST(digests_test, a_member_that_differs_from_most_voters_is_in_the_minority) {
  const auto verdict = verdict_on({{7}, {8}, {7}, {7}, {9}});
  EXPECT_EQ(verdict.majority, nodes_numbered({1, 3, 4}));
  EXPECT_EQ(verdict.minority, nodes_numbered({2, 5}));
  EXPECT_FALSE(verdict.disputed);
}

TEST(digests_test, learners_and_absent_voters_make_no_majority) {
  for (const auto& verdict : {verdict_on({{7}, {8}}), verdict_on({{7}, {8}, {9}, {7}, {7}})}) {
    EXPECT_TRUE(verdict.disputed);
    EXPECT_EQ(verdict.minority, nodes_numbered({}));
  }
}

TEST(digests_test, digests_of_different_schemes_are_not_compared) {
  const auto verdict = verdict_on({{7}, {8, 1}, {7}});
  EXPECT_EQ(verdict.minority, nodes_numbered({}));
  EXPECT_FALSE(verdict.disputed);
  EXPECT_FALSE(verdict_on({{7}, {8, 1}}).disputed);
}

}  // namespace
}  // namespace troupe::core
