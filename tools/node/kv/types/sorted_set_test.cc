#include "tools/node/kv/types/sorted_set.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <random>
#include <set>
#include <vector>

#include <gtest/gtest.h>

#include "tools/node/kv/store/memory/memory_pages.h"

namespace troupe::kv {
namespace {

using direction = sorted_set::direction;
using scored = std::pair<double, std::string>;

std::vector<scored> entries(const sorted_set& s, sorted_set::range r, direction d) {
  std::vector<scored> all;
  s.walk(r, d, [&](sorted_set::entry e) {
    all.emplace_back(e.score, e.member);
    return true;
  });
  return all;
}

sorted_set empty_set(pages& in) {
  std::string_view none;
  return {in, none};
}

TEST(sorted_set, sorts_scores_as_numbers_and_then_members_as_bytes) {
  memory_pages in;
  auto s = empty_set(in);
  constexpr double inf = std::numeric_limits<double>::infinity();
  const std::vector<scored> in_order = {{-inf, "x"}, {-1e300, "a"}, {-2, "z"},    {-0.5, "b"},
                                        {0, ""},     {0, "y"},      {0, "y\xff"}, {1e-300, "c"},
                                        {1, "w"},    {1.5, "d"},    {inf, "\xff"}};
  for (size_t i = 0; i < in_order.size(); ++i) {
    const auto& [score, member] = in_order[i * 7 % in_order.size()];
    s.put(member, score);
  }
  EXPECT_EQ(entries(s, {0, s.size()}, direction::up), in_order);
  EXPECT_EQ(s.count_below(-0.0), 4u);
  EXPECT_EQ(s.count_below(-0.0, true), 7u);
  EXPECT_EQ(s.count_below(inf), 10u);
  EXPECT_EQ(s.count_below(inf, true), 11u);
}

// The model is a std::set, whose ranks are distances.
TEST(sorted_set, is_in_order_after_random_changes) {
  memory_pages in;
  auto s = empty_set(in);
  std::map<std::string, double> scores;
  std::set<scored> model;
  std::mt19937 random(7);
  const auto erase = [&](const std::string& member) {
    const auto it = scores.find(member);
    if (it == scores.end()) return false;
    model.erase({it->second, member});
    scores.erase(it);
    return true;
  };
  for (int step = 0; step < 20'000; ++step) {
    const auto member = std::to_string(random() % 2000);
    const double score =
        std::ldexp(static_cast<double>(random() % 100) - 50, static_cast<int>(random() % 3));
    if (random() % 3 == 0) {
      ASSERT_EQ(s.erase(member), erase(member));
    } else {
      ASSERT_EQ(s.put(member, score), !erase(member));
      model.emplace(score, member);
      scores[member] = score;
    }
    if (step % 1000 == 999) {
      const sorted_set::range some{random() % s.size(), random() % s.size()};
      for (const auto& [_, removed] : entries(s, some, direction::up)) erase(removed);
      s.erase(some);
    }
    ASSERT_EQ(s.size(), model.size());
    const auto near = model.lower_bound({score, {}});
    const auto rank = static_cast<uint64_t>(std::distance(model.begin(), near));
    ASSERT_EQ(s.count_below(score), rank);
    if (near != model.end()) {
      ASSERT_EQ(s.rank_of(near->second), rank);
    }
    if (step % 100 > 0) continue;
    const std::vector<scored> all(model.begin(), model.end());
    ASSERT_EQ(entries(s, {0, s.size()}, direction::up), all);
    ASSERT_EQ(entries(s, {0, s.size()}, direction::down),
              std::vector<scored>(all.rbegin(), all.rend()));
  }
}

}  // namespace
}  // namespace troupe::kv
