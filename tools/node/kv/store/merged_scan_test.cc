#include "tools/node/kv/store/merged_scan.h"

#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "tools/node/kv/store/buffered.h"
#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

class merged_scans : public machine_test {
 protected:
  static constexpr uint64_t key_count = 2000;

  merged_scans() {
    for (uint64_t i = 0; i < key_count; ++i) m.command({"set", std::to_string(i), "v"});
  }

  static auto page_of(auto& data, uint64_t cursor, uint64_t count) {
    std::vector<std::string> keys;
    const auto add = [&](std::string_view key) { keys.emplace_back(key); };
    const uint64_t next = data.scan(cursor, count, add, [] { return true; });
    return std::pair(next, keys);
  }
};

TEST_P(merged_scans, have_the_pages_of_a_store_with_the_same_changes) {
  any_machine model(machine_kind::memory);
  for (const auto& [key, value] : contents(m.data())) model.data().put(key, value);
  buffered_database buffer(m.data());
  buffer.use_merged_scans();
  buffer.begin(UINT64_MAX, UINT64_MAX);
  rng random;
  for (uint64_t step = 0; step < 5 * key_count; ++step) {
    const auto key = std::to_string(random.below(key_count + 200));
    const bool writes = random.below(4) == 0;
    for (database* data : std::initializer_list<database*>{&buffer, &model.data()}) {
      if (step == 4 * key_count) data->clear();
      if (writes)
        data->put(key, "w");
      else
        data->erase(key);
    }
    const uint64_t cursor = random.below(database::hash_limit), count = 1 + random.below(20);
    ASSERT_EQ(page_of(buffer, cursor, count), page_of(model.data(), cursor, count)) << step;
  }
}

TEST_P(merged_scans, do_not_pass_over_removed_keys_again_and_again) {
  std::set<std::string, std::less<>> removed;
  uint64_t lookups = 0;
  merged_scan merged(&m.data(), [&](std::string_view key) {
    ++lookups;
    return removed.contains(key) ? merged_scan::key_state::removed
                                 : merged_scan::key_state::unchanged;
  });
  for (uint64_t i = 0; i < key_count / 10; ++i)
    for (const auto& key : page_of(merged, 0, 10).second)
      merged.on_change(*removed.insert(key).first);
  EXPECT_EQ(removed.size(), key_count);
  EXPECT_LT(lookups, 10 * key_count);
}

TEST_P(merged_scans, skip_few_keys_when_those_at_random_places_are_removed) {
  std::set<std::string, std::less<>> removed;
  uint64_t lookups = 0;
  merged_scan merged(&m.data(), [&](std::string_view key) {
    ++lookups;
    return removed.contains(key) ? merged_scan::key_state::removed
                                 : merged_scan::key_state::unchanged;
  });
  for (rng random; removed.size() < key_count;) {
    auto keys = page_of(merged, random.below(database::hash_limit), 1).second;
    if (keys.empty()) keys = page_of(merged, 0, 1).second;
    merged.on_change(*removed.insert(keys.at(0)).first);
  }
  EXPECT_LT(lookups, 40 * key_count);
}

INSTANTIATE_TEST_SUITE_P(on, merged_scans, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
