#include "tools/node/kv/store/tree.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <numeric>
#include <random>
#include <set>

#include <gtest/gtest.h>

#include "tools/node/kv/store/memory/memory_pages.h"
#include "tools/node/kv/store/memory/table_view.h"

namespace troupe::kv {
namespace {

using pair = std::pair<std::string, std::string>;

std::vector<pair> entries(const tree& t) {
  std::vector<pair> all;
  t.walk(0, [&](tree::entry e) {
    all.emplace_back(e.key, e.value);
    return true;
  });
  return all;
}

// Pages that are neither dropped nor the ledger.
uint64_t pages_in_use(memory_pages& in) {
  tree::remove_dropped(in, 1'000'000);
  return in.records().size() - (in.find(page_id{}) ? 1 : 0);
}

std::string roots_of(const tree& t) {
  std::string roots;
  t.append_to(roots);
  return roots;
}

tree empty_tree(pages& in, tree::order o = tree::order::by_key) {
  std::string_view none;
  return {in, none, o};
}

class random_changes : public testing::TestWithParam<int> {};

// Sizes are those of a page's entries, of some that fill a page alone, and in between.
TEST_P(random_changes, leave_the_same_sequence_as_in_a_vector) {
  std::mt19937_64 random(GetParam());
  const auto pick = [&](uint64_t below) { return random() % below; };
  memory_pages in;
  std::string roots;
  std::vector<std::string> model;
  const auto place = [&](uint64_t rank) { return model.begin() + static_cast<ptrdiff_t>(rank); };
  const size_t sizes[] = {10, 10, 40, 300, 3000};
  const size_t longest = sizes[pick(5)], aim = 1 + pick(3000);
  for (int step = 0; step < 4000; ++step) {
    std::string_view rest = roots;
    tree t(in, rest);
    ASSERT_EQ(t.size(), model.size());
    const bool grows = pick(aim) > model.size() / 2 || model.empty();
    const uint64_t ends[] = {0, model.size(), pick(model.size() + 1)};
    const uint64_t at = ends[pick(3)];
    const std::string value(pick(longest), static_cast<char>('a' + pick(26)));
    if (grows) {
      t.insert(at, {{}, value});
      model.insert(place(at), value);
    } else if (at < model.size() && pick(3) == 0) {
      t.replace(at, {{}, value});
      model[at] = value;
    } else {
      const uint64_t count = std::min(model.size() - at, pick(20) == 0 ? pick(2000) : pick(4));
      t.erase(at, count);
      model.erase(place(at), place(at + count));
    }
    if (!model.empty()) {
      const uint64_t some = pick(model.size());
      ASSERT_EQ(t.at(some).value, model[some]) << "step " << step;
    }
    roots = roots_of(t);
    ASSERT_TRUE(!model.empty() || pages_in_use(in) == 0);
  }
  std::string_view rest = roots;
  std::vector<std::string> values;
  for (const auto& [key, value] : entries(tree(in, rest))) values.push_back(value);
  EXPECT_EQ(values, model);
}
INSTANTIATE_TEST_SUITE_P(seeds, random_changes, testing::Range(0, 30));

TEST(tree, finds_each_key_and_its_place) {
  for (const auto order : {tree::order::by_key, tree::order::by_arrival}) {
    std::mt19937_64 random(7);
    memory_pages in;
    tree t = empty_tree(in, order);
    std::map<std::string, std::string> model;
    for (int i = 0; i < 20'000; ++i) {
      const auto key = std::to_string(random() % 5000), value = std::to_string(i);
      const auto at = t.find(key);
      ASSERT_EQ(at.found, model.contains(key)) << key;
      ASSERT_EQ(at.value, at.found ? model[key] : "");
      if (at.found && i % 3 == 0) {
        t.erase(at.rank);
        model.erase(key);
      } else {
        if (at.found)
          t.replace(at.rank, {key, value});
        else
          t.insert(at.rank, {key, value});
        model[key] = value;
      }
    }
    EXPECT_EQ(entries(t), std::vector<pair>(model.begin(), model.end()));
  }
}

TEST(tree, orders_keys_by_all_their_bytes) {
  std::mt19937_64 random(8);
  memory_pages in;
  tree t = empty_tree(in);
  std::set<std::string> model;
  for (int i = 0; i < 5000; ++i) {
    std::string key(random() % 12, '\0');
    for (char& c : key) c = random() % 4 == 0 ? '\xff' : '\0';
    const auto at = t.find(key);
    const auto [in_model, is_new] = model.insert(key);
    ASSERT_EQ(at.found, !is_new);
    ASSERT_EQ(at.rank, std::distance(model.begin(), in_model));
    if (is_new) t.insert(at.rank, {key, "value"});
  }
}

TEST(tree, a_change_in_place_leaves_a_view_its_pages) {
  memory_pages in;
  tree t = empty_tree(in);
  const auto add = [&](int n) {
    const auto key = std::to_string(n);
    t.insert(t.find(key).rank, {key, std::string(100, 'v')});
  };
  const auto read = [](table_view&& view) {
    std::map<std::string, std::string> all;
    view.read([&](auto id, auto page, auto...) { all.emplace(id, page); }, [] { return true; });
    return all;
  };
  for (int i = 0; i < 2000; ++i) add(i * 7 % 2000 * 2);
  const auto before = read(table_view(in.records()));
  table_view view(in.records());
  for (int i = 0; i < 2000; i += 50) add(2 * i + 1);
  EXPECT_TRUE(read(std::move(view)) == before);
}

// Pages that a tree must read and write as a whole, as on a disk.
class whole_pages final : public pages {
 public:
  std::optional<std::string_view> find(page_id id) override { return all_.find(id); }
  void write(page_id id, std::string_view bytes) override { all_.write(id, bytes); }
  void remove(page_id id) override { all_.remove(id); }
  void clear() override { all_.clear(); }
  uint64_t used() const override { return all_.used(); }

 private:
  void on_missing(page_id /*id*/) override { std::abort(); }

  memory_pages all_;
};

TEST_P(random_changes, lead_to_the_same_pages_and_charges_in_place) {
  std::mt19937_64 random(GetParam());
  memory_pages in_place;
  whole_pages whole;
  tree both[] = {empty_tree(in_place), empty_tree(whole)};
  const size_t sizes[] = {1, 40, 400};
  const size_t longest_key = sizes[random() % 3], longest_value = sizes[random() % 3];
  for (int step = 0; step < 6000; ++step) {
    const size_t n = random() % 1500;
    const auto key = std::to_string(n) + std::string(n % longest_key, 'k');
    const std::string value(random() % longest_value, 'v');
    const bool erases = random() % 6000 < static_cast<size_t>(step);
    for (tree& t : both) {
      if (step % 2 == 0) t.find(key);
      const auto at = t.find(key);
      if (at.found) {
        if (erases)
          t.erase(at.rank);
        else
          t.replace(at.rank, {key, value});
      }
      if (!at.found && !erases) t.insert(at.rank, {key, value});
    }
    ASSERT_EQ(roots_of(both[0]), roots_of(both[1])) << step;
    ASSERT_EQ(in_place.costs().work(), whole.costs().work()) << step;
  }
  for (uint64_t id = 0; id <= whole.pages_added(); ++id)
    ASSERT_EQ(in_place.find(page_id{id}), whole.find(page_id{id})) << id;
}

TEST(tree, keeps_the_order_of_arrival_in_one_page) {
  memory_pages in;
  tree t = empty_tree(in, tree::order::by_arrival);
  for (const auto* key : {"name", "age", "city"}) t.insert(t.find(key).rank, {key, "?"});
  EXPECT_EQ(entries(t), (std::vector<pair>{{"name", "?"}, {"age", "?"}, {"city", "?"}}));
}

TEST(tree, fills_its_pages_when_entries_come_at_one_end) {
  for (const bool front : {true, false}) {
    memory_pages in;
    tree t = empty_tree(in);
    for (int i = 0; i < 10'000; ++i) t.insert(front ? 0 : t.size(), {{}, std::string(98, 'x')});
    // Ten entries of 100 bytes fit into a page.
    EXPECT_LT(in.records().size(), 1100u);
  }
}

TEST(tree, keys_longer_than_a_page_are_found) {
  memory_pages in;
  tree t = empty_tree(in);
  const auto key = [](int i) { return std::string(20'000, 'k') + std::to_string(1000 + i); };
  for (int i = 0; i < 300; ++i) t.insert(t.find(key(i * 7 % 300)).rank, {key(i * 7 % 300), "v"});
  for (int i = 0; i < 300; ++i) ASSERT_EQ(t.find(key(i)).rank, i);
}

TEST(tree, is_walked_from_any_entry_to_either_end) {
  memory_pages in;
  tree t = empty_tree(in);
  std::vector<uint64_t> all(5000), seen;
  std::iota(all.begin(), all.end(), 0);
  for (const uint64_t i : all) t.insert(i, {{}, std::to_string(i)});
  const auto visit = [&](tree::entry e) {
    seen.push_back(std::stoul(std::string(e.value)));
    return true;
  };
  for (const uint64_t from : {0, 1, 77, 2500, 4999}) {
    t.walk_back(from, visit);
    std::ranges::reverse(seen);
    seen.pop_back();
    t.walk(from, visit);
    ASSERT_EQ(seen, all) << from;
    seen.clear();
  }
}

TEST(tree, a_copy_has_its_own_pages) {
  memory_pages in;
  tree t = empty_tree(in);
  for (int i = 0; i < 3000; ++i) t.insert(i, {{}, std::to_string(i)});
  const auto before = entries(t);
  const auto pages = pages_in_use(in);
  const auto copies = tree::copy(in, roots_of(t));
  EXPECT_EQ(pages_in_use(in), 2 * pages);
  tree::drop(in, roots_of(t));
  EXPECT_EQ(pages_in_use(in), pages);
  std::string_view rest = copies;
  EXPECT_EQ(entries(tree(in, rest)), before);
  tree::drop(in, copies);
  EXPECT_EQ(pages_in_use(in), 0u);
}

TEST(tree, a_dropped_tree_is_removed_a_few_pages_at_a_time) {
  memory_pages in;
  tree t = empty_tree(in);
  for (int i = 0; i < 100'000; ++i) t.insert(i, {{}, std::to_string(i)});
  tree::drop(in, roots_of(t));
  auto left = in.records().size();
  for (; in.has_dropped(); left = in.records().size()) {
    tree::remove_dropped(in, 100);
    ASSERT_GE(in.records().size() + 200, left);
    ASSERT_LT(in.records().size(), left);
  }
  EXPECT_EQ(left, 1u);
}

}  // namespace
}  // namespace troupe::kv
