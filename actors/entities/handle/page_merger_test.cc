#include "actors/entities/handle/page_merger.h"

#include <algorithm>
#include <random>
#include <set>

#include <gtest/gtest.h>

namespace troupe::entity_detail {
namespace {

entity_keys page_of(const std::set<std::string>& keys, const list_entities& asked) {
  entity_keys page{{keys.upper_bound(asked.after), keys.end()}};
  page.has_more = page.keys.size() > asked.limit;
  page.keys.resize(std::min<size_t>(page.keys.size(), asked.limit));
  return page;
}

TEST(page_merger_test, a_page_is_that_of_all_keys_and_even_shards_send_little_more) {
  const auto seed = testing::UnitTest::GetInstance()->random_seed();
  SCOPED_TRACE(seed);
  std::mt19937 random(seed);
  for (const uint32_t limit : {1, 7, 100, 1000})
    for (const size_t count : {0U, limit, limit + 1, 5000U})
      for (const size_t used_shards : {1, 3, 16}) {
        std::vector<std::set<std::string>> shards(16);
        std::set<std::string> all;
        while (all.size() < count)
          if (const auto [key, is_new] = all.insert(std::to_string(random())); is_new)
            shards[random() % used_shards].insert(*key);
        const list_entities asked{"", count == 5000 ? "2" : "", limit};
        page_merger merger(asked, shards.size());
        size_t sent = 0;
        for (auto next = merger.next_requests(); !next.empty(); next = merger.next_requests())
          for (const auto& [shard, request] : next) {
            sent += page_of(shards[shard], request).keys.size();
            merger.add(shard, page_of(shards[shard], request));
          }
        const auto page = std::move(merger).page(), expected = page_of(all, asked);
        EXPECT_EQ(page.keys, expected.keys);
        EXPECT_EQ(page.has_more, expected.has_more);
        EXPECT_LE(sent, limit == 1000 && used_shards == 16 ? 2500 : SIZE_MAX);
      }
}

}  // namespace
}  // namespace troupe::entity_detail
