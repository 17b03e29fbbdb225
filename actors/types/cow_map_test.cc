#include "actors/cow_map.h"

#include <iterator>
#include <map>
#include <random>
#include <string>

#include <gtest/gtest.h>

namespace troupe {
namespace {

using tested_map = cow_map<int, std::string>;
using model_map = std::map<int, std::string>;

model_map content_of(const tested_map& map) { return {map.begin(), map.end()}; }

// `growth` is the share of insertions in percent.
void change_both(std::mt19937& rng, unsigned growth, tested_map& map, model_map& model) {
  const auto key = static_cast<int>(rng() % 10'000);
  const auto value = std::to_string(rng());
  if (rng() % 100 >= growth)
    ASSERT_EQ(map.erase(key), model.erase(key));
  else if (rng() % 2 == 0)
    ASSERT_EQ(map.insert({key, value}), model.insert({key, value}).second);
  else
    ASSERT_EQ(map[key] += "x", model[key] += "x");
  ASSERT_EQ(map.size(), model.size());
  const auto next = map.upper_bound(key);
  const auto expected = model.upper_bound(key);
  ASSERT_EQ(next == map.end() ? -1 : next->first, expected == model.end() ? -1 : expected->first);
}

TEST(cow_map_test, it_behaves_as_a_map_and_no_copy_sees_later_changes) {
  std::mt19937 rng(1);  // NOLINT(bugprone-random-generator-seed): the same run each time
  tested_map map;
  model_map model;
  std::vector<std::pair<tested_map, model_map>> copies;
  for (const unsigned growth : {90, 50, 0, 0, 0, 70}) {
    for (int i = 0; i < 15'000; ++i) ASSERT_NO_FATAL_FAILURE(change_both(rng, growth, map, model));
    copies.emplace_back(map, model);
  }
  for (const auto& [copy, as_it_was] : copies) EXPECT_EQ(content_of(copy), as_it_was);
}

TEST(cow_map_test, visit_below_goes_backward_until_it_is_stopped) {
  cow_map<int, int> map;
  for (int key = 0; key < 1000; ++key) map[key] = key;
  int expected = 700;
  map.visit_below(701,
                  [&](const auto& entry) { return entry.first == expected-- && expected > 9; });
  EXPECT_EQ(expected, 9);
  map.visit_below(10, [&](const auto& entry) { return entry.first == expected--; });
  EXPECT_EQ(expected, -1);
}

TEST(cow_map_test, visit_below_begins_at_the_entry_before_any_key) {
  std::mt19937 rng(1);  // NOLINT(bugprone-random-generator-seed): the same run each time
  tested_map map;
  model_map model;
  const auto last_below = [&](int key) {
    int found = -1;
    map.visit_below(key, [&](const auto& entry) {
      found = entry.first;
      return false;
    });
    return found;
  };
  EXPECT_EQ(last_below(0), -1);
  // After erasures, the entry may be several leaves before the place of the key.
  for (const unsigned growth : {90, 0, 0, 0}) {
    for (int i = 0; i < 15'000; ++i) ASSERT_NO_FATAL_FAILURE(change_both(rng, growth, map, model));
    for (int key = -1; key <= 10'000; ++key) {
      const auto above = model.lower_bound(key);
      ASSERT_EQ(last_below(key), above == model.begin() ? -1 : std::prev(above)->first) << key;
    }
  }
}

TEST(cow_map_test, a_key_may_be_a_bool) {
  cow_map<bool, int> map{{true, 1}, {false, 2}};
  EXPECT_EQ(map.erase(true), 1u);
  EXPECT_EQ(map.begin()->second, 2);
}

TEST(cow_map_test, a_map_whose_entries_are_all_erased_is_empty_and_usable) {
  tested_map map;
  for (int key = 0; key < 10'000; ++key) map[key] = "x";
  while (!map.empty()) ASSERT_EQ(map.erase(map.begin()->first), 1U);
  EXPECT_EQ(map.begin(), map.end());
  EXPECT_THROW(map.at(1), std::out_of_range);
  map[1] = "one";
  EXPECT_EQ(map, (tested_map{{1, "one"}}));
}

TEST(cow_map_test, a_reference_to_a_value_outlasts_changes_of_other_keys) {
  tested_map map{{5000, "old"}};
  const auto copy = map;
  auto& value = map.at(5000);
  for (int key = 0; key < 10'000; ++key) map.insert({key, "x"});
  for (int key = 0; key < 5000; ++key) map.erase(key);
  value = "new";
  EXPECT_EQ(map[5000], "new");
  EXPECT_EQ(copy.at(5000), "old");
}

TEST(cow_map_test, a_reader_gives_the_entries_of_its_start_in_small_steps) {
  tested_map map;
  for (int key = 0; key < 10'000; ++key) map[key] = "old";
  const auto expected = content_of(map);
  tested_map::reader from(map);
  model_map seen;
  for (size_t before = 0; from.next([&](const auto& entry) { seen.insert(entry); });) {
    ASSERT_LE(seen.size() - std::exchange(before, seen.size()), 64U);
    map[static_cast<int>(before) + 100] = "new";
    map.erase(static_cast<int>(before) + 200);
  }
  EXPECT_EQ(seen, expected);
}

// What a handler sees of the map while it loops over it, looks up other keys, and changes some.
std::string observe(tested_map& map) {
  std::string seen;
  const auto& first = std::as_const(map).at(0);
  for (const auto& [key, value] : map) {
    seen += map.at(key / 7 * 7);
    map[key] += "+";
    if (key % 3 == 0) map[-key - 1] = "before";
    if (key % 7 == 0) map.erase(key + 1);
    seen += value + first;
  }
  return seen;
}

TEST(cow_map_test,
     nothing_that_a_handler_sees_depends_on_a_snapshot_or_on_the_order_of_insertions) {
  tested_map ordered, shuffled, being_saved;
  for (int key = 0; key < 1000; ++key) {
    ordered[key] = being_saved[key] = "v";
    shuffled[key * 37 % 1000] = "v";
  }
  auto copy = ordered;
  tested_map::reader snapshot(being_saved);
  const auto expected = observe(shuffled);
  EXPECT_EQ(observe(being_saved), expected);
  EXPECT_EQ(observe(copy), expected);
  EXPECT_EQ(observe(ordered), expected);
  while (snapshot.next([](const auto& entry) { EXPECT_EQ(entry.second, "v"); })) continue;
}

TEST(cow_map_test, a_reference_shows_the_changes_of_its_own_map_and_outlasts_a_copy) {
  tested_map map{{1, "old"}};
  const auto& of_map = std::as_const(map).at(1);
  auto copy = std::make_unique<tested_map>(map);
  const auto& of_copy = std::as_const(*copy).at(1);
  map[1] = "new";
  EXPECT_EQ(of_copy, "old");
  (*copy)[1] = "other";
  EXPECT_EQ(of_copy, "other");
  copy.reset();
  const auto moved = std::move(map);
  EXPECT_EQ(of_map, "new");
}

}  // namespace
}  // namespace troupe
