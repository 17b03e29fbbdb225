// Hosts that ask each other one at a time, lose answers, and start in any order.
#include "actors/hosts/start/founding.h"

#include <random>
#include <set>
#include <vector>

#include <gtest/gtest.h>

namespace troupe {
namespace {

struct model_host {
  founding rules;
  founding::meeting met = {};
  size_t asked = 0;
  bool has_founded = false;  // it is silent from then on, as while it opens its files
};

// Returns how many hosts have founded a cluster.
size_t founders_after(uint64_t seed, size_t count, size_t expected, size_t orders) {
  std::mt19937_64 rng(seed);
  std::vector<model_host> hosts;
  while (hosts.size() < count) hosts.push_back({{std::to_string(hosts.size()), expected}});
  for (size_t i = 0; i < orders; ++i) hosts[rng() % count].rules.on_order();
  // An order needs no other host, so two orders are safe only between hosts that reach each other.
  const auto loss = orders == 0 ? rng() % 80 : 0;
  size_t founders = 0;
  for (int step = 0; step < 1200; ++step) {
    auto& h = hosts[rng() % count];
    if (h.has_founded) continue;
    const auto& other = hosts[h.asked];
    if (orders != 0 || (!other.has_founded && (step > 600 || rng() % 100 >= loss)))
      h.met.choices[std::to_string(h.asked)] = other.rules.choice();
    if (++h.asked < count) continue;
    h.met.addresses = std::exchange(h.asked, 0);
    h.has_founded = h.rules.on_meeting(std::exchange(h.met, {})).founds;
    founders += h.has_founded ? 1 : 0;
  }
  return founders;
}

TEST(founding_test, the_expected_hosts_found_exactly_one_cluster) {
  for (uint64_t seed = 0; seed < 2000; ++seed) {
    const auto count = 1 + seed % 7;
    ASSERT_EQ(founders_after(seed, count, 1 + seed / 7 % count, 0), 1U) << "seed " << seed;
  }
}

TEST(founding_test, orders_at_several_hosts_found_exactly_one_cluster) {
  for (uint64_t seed = 0; seed < 300; ++seed)
    ASSERT_EQ(founders_after(seed, 5, 0, 1 + seed % 3), 1U) << "seed " << seed;
}

TEST(founding_test, only_an_order_replaces_a_founder_that_has_fallen_silent) {
  founding rules("b", 2);
  const founding::meeting without_a{{{"c", "a"}}, 3};
  for (int i = 0; i < 3; ++i) EXPECT_FALSE(rules.on_meeting(without_a).founds);
  rules.on_order();
  rules.on_meeting(without_a);
  EXPECT_TRUE(rules.on_meeting(without_a).founds);
}

TEST(founding_test, too_few_hosts_and_hosts_without_an_order_found_nothing) {
  EXPECT_EQ(founders_after(1, 2, 3, 0), 0U);
  EXPECT_EQ(founders_after(1, 5, 0, 0), 0U);
}

// Lets these pods of a StatefulSet meet, and returns how many found a cluster.
size_t founding_pods(const std::vector<int>& ordinals, size_t expected, int ordered = -1) {
  std::map<std::string, founding> pods;
  for (const int n : ordinals) {
    const auto address = "my-app-" + std::to_string(n) + ".my-app.shop.svc:7101";
    auto& pod = pods.try_emplace(address, address, expected).first->second;
    if (n == ordered) pod.on_order();
  }
  std::set<std::string> founders;
  for (int round = 0; round < 5; ++round) {
    for (auto& [address, pod] : pods) {
      founding::meeting met{.addresses = pods.size()};
      for (const auto& [other, rules] : pods) met.choices[other] = rules.choice();
      if (pod.on_meeting(met).founds) founders.insert(address);
    }
  }
  return founders.size();
}

TEST(founding_test, pods_that_were_added_found_no_cluster_while_one_of_the_first_is_pending) {
  EXPECT_EQ(founding_pods({4, 5, 6}, 3), 0U);
  EXPECT_EQ(founding_pods({1, 2, 3, 4, 5, 6}, 3), 0U);
  EXPECT_EQ(founding_pods({0, 1, 2}, 3), 1U);
  EXPECT_EQ(founding_pods({0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10}, 3), 1U);
  EXPECT_EQ(founding_pods({1, 2, 3}, 3, /*ordered=*/3), 1U);
}

TEST(founding_test, a_host_that_has_seen_a_cluster_founds_another_only_on_an_order) {
  founding rules("a", 1);
  rules.on_cluster_seen();
  for (int i = 0; i < 3; ++i) EXPECT_FALSE(rules.on_meeting({}).founds);
  rules.on_order();
  rules.on_meeting({});
  EXPECT_TRUE(rules.on_meeting({}).founds);
}

}  // namespace
}  // namespace troupe
