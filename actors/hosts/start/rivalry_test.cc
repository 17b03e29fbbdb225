// Hosts of two clusters that one name leads to.
#include "actors/hosts/start/rivalry.h"

#include <array>
#include <random>
#include <vector>

#include <gtest/gtest.h>

namespace troupe {
namespace {

struct contender {
  contender(uint64_t cluster, uint64_t founded_at, const char* join = "accounts:7101")
      : rules(join, founded_at), id(cluster) {}

  bool is_ready() const { return rules.standing().why_yielding().empty(); }
  void scan() { rules.on_scan(id, hears_planner, {}); }
  void scan(const contender& other) {
    const std::array found{rivalry::rival{"other:7101", other.id, other.rules.standing()}};
    rules.on_scan(id, hears_planner, found);
  }

  rivalry rules;
  uint64_t id;
  bool hears_planner = true;
};

TEST(rivalry_test, a_host_is_ready_only_after_it_has_looked_for_rivals) {
  contender host(1, 100);
  EXPECT_FALSE(host.is_ready());
  host.scan();
  EXPECT_TRUE(host.is_ready());
}

TEST(rivalry_test, the_older_cluster_takes_over_when_the_younger_has_yielded_and_keeps_that_place) {
  contender older(1, 100), younger(2, 200);
  younger.scan();
  older.scan(younger);
  EXPECT_FALSE(older.is_ready());
  younger.scan(older);
  older.scan(younger);
  EXPECT_TRUE(older.is_ready());
  younger.scan();
  EXPECT_FALSE(younger.is_ready());
  older.hears_planner = false;
  older.scan(younger);
  EXPECT_TRUE(older.is_ready());
}

TEST(rivalry_test, a_stray_host_of_an_older_cluster_takes_no_cluster_out_of_service) {
  contender live(1, 200), stray(2, 100);
  stray.hears_planner = false;
  live.scan();
  stray.scan(live);
  live.scan(stray);
  EXPECT_TRUE(live.is_ready() && !stray.is_ready());
}

TEST(rivalry_test, a_host_from_before_a_restore_does_not_take_the_restored_cluster_out_of_service) {
  for (const uint64_t founded_at : {0, 100}) {
    contender restored(1, 0), returned(2, founded_at);
    returned.hears_planner = false;
    restored.scan();
    restored.scan(returned);
    returned.scan(restored);
    EXPECT_TRUE(restored.is_ready() && !returned.is_ready()) << founded_at;
  }
}

TEST(rivalry_test, a_cluster_behind_another_name_is_no_rival) {
  contender host(1, 200), other(2, 100, "orders:7101");
  other.scan();
  host.scan(other);
  EXPECT_TRUE(host.is_ready());
}

TEST(rivalry_test, hosts_that_see_each_other_are_never_both_ready_and_one_is_in_the_end) {
  for (uint64_t seed = 0; seed < 500; ++seed) {
    std::mt19937_64 rng(seed);
    std::vector<contender> hosts{{1, rng() % 2}, {2, rng() % 2}};
    for (int step = 0; step < 100; ++step) {
      const auto i = rng() % 2;
      if (step < 50) hosts[i].hears_planner = rng() % 2 == 0;
      hosts[i].scan(hosts[1 - i]);
      ASSERT_FALSE(hosts[0].is_ready() && hosts[1].is_ready()) << "seed " << seed;
    }
    ASSERT_TRUE(hosts[0].is_ready() || hosts[1].is_ready()) << "seed " << seed;
  }
}

}  // namespace
}  // namespace troupe
