// Many groups that do the same thing at once.
#include <map>
#include <set>

#include "actors/hosts/wake_queue.h"
#include "testing/groups/scene.h"

namespace troupe::sim {
namespace {

class crowd_test : public scene {
 protected:
  static constexpr size_t many = 200;  // more than wake_queue::max_waking

  crowd_test() {
    options_.journal = MiB(1);
    options_.segment_size = KiB(2);
  }

  bool all_have_leaders() { return led_by({}) == 0; }

  // Kills the leader's host on slow links. Returns the shortest time between two roll calls of one
  // node to that host, or to the other survivor.
  duration shortest_roll_call_interval(bool of_the_dead) {
    begin();
    const auto dead = leader();
    all().net().set_weather({.unreachable = 1, .delay_min = 100ms, .delay_max = 100ms});
    std::map<node_id, instant> last;
    duration shortest = 1s;
    watch<core::vote_request>([&](node_id from, node_id to, const core::vote_request& m) {
      if ((to == dead) != of_the_dead || m.wanted != vote{}) return;
      if (last.contains(from)) shortest = std::min(shortest, all().now() - last[from]);
      last[from] = all().now();
    });
    at(dead).kill();
    EXPECT_TRUE(within(5s, [&] { return all_have_leaders(); }));
    all().net().watch(nullptr);
    EXPECT_FALSE(last.empty());
    return shortest;
  }

  // How many groups ask for votes after a host was killed, before the first has a new leader.
  size_t woken_by_a_failure() {
    std::set<group_id> woken;
    const auto led = led_by(n1) + led_by(n2);
    watch<core::vote_request>([&](node_id, node_id, const auto& m) {
      if (led_by(n1) + led_by(n2) == led) woken.insert(m.group);
    });
    at(n3).kill();
    run_for(1s);
    all().net().watch(nullptr);
    EXPECT_TRUE(within(30s, [&] { return all_have_leaders(); }));
    return woken.size();
  }
};

TEST_F(crowd_test, groups_that_start_or_wake_at_once_all_elect_while_pulses_stay_on_time) {
  begin(many);
  for (const auto id : all().ids()) at(id).kill();
  for (const auto id : all().ids()) restart(id);
  auto last = all().now();
  duration longest{0};
  watch<admin_reply>([&](node_id from, node_id to, const admin_reply&) {
    if (from == n1 && to == n2) {
      longest = std::max(longest, all().now() - last);
      last = all().now();
    }
  });
  EXPECT_TRUE(all_sleep_within(10s));

  const auto before = elections(), orphans = led_by(n3);
  at(n3).kill();
  EXPECT_TRUE(within(3s, [&] { return all_have_leaders(); }));
  EXPECT_LE(elections() - before, orphans * 11 / 10);
  all().net().watch(nullptr);
  EXPECT_LT(longest, options_.timing.election_timeout_min);
}

// Work takes no virtual time, so a network that slows down stands in for hosts that fall behind.
TEST_F(crowd_test, while_pulses_are_late_few_groups_wake_at_once_and_all_still_elect) {
  begin(many);
  all().net().set_weather({.delay_min = 75ms, .delay_max = 75ms});
  EXPECT_LE(woken_by_a_failure(), 2 * wake_queue::min_waking);
}

TEST_F(crowd_test, hosts_that_are_only_distant_wake_many_groups_at_once) {
  begin(many);
  all().net().set_weather({.delay_min = 75ms, .delay_max = 75ms});
  run_for(15s);
  EXPECT_GT(woken_by_a_failure(), 4 * wake_queue::min_waking);
}

TEST_F(crowd_test, a_voter_that_is_slow_to_answer_is_asked_once_at_a_time_whether_it_has_a_leader) {
  EXPECT_GE(shortest_roll_call_interval(/*of_the_dead=*/false), 200ms);
}

TEST_F(crowd_test, a_voter_that_was_unreachable_is_asked_again_in_the_next_roll_call) {
  EXPECT_LT(shortest_roll_call_interval(/*of_the_dead=*/true), options_.timing.lease());
}

TEST_F(crowd_test, a_host_that_is_cut_off_soon_leads_no_group) {
  begin(many);
  isolate(n3);
  const auto leads = [&](const group& one) {
    return all().replica_of(one, n3)->metrics().role == node_role::leader;
  };
  ASSERT_GT(std::ranges::count_if(all().groups(), leads), 4 * wake_queue::min_waking);
  EXPECT_TRUE(within(3s, [&] { return std::ranges::none_of(all().groups(), leads); }));
}

TEST_F(crowd_test, a_host_that_is_far_behind_in_every_group_gets_a_bounded_amount_at_once) {
  constexpr size_t groups = 16, writes = 64, entry = 16 << 10;
  options_.segment_size = KiB(256);
  options_.budgets.memory = MiB(4);
  begin(groups);
  at(n3).kill();
  ASSERT_TRUE(within(3s, [&] { return all_have_leaders(); }));
  for (size_t round = 0; round < writes; ++round) {
    for (size_t i = 1; i < groups; ++i) begin_write(leader(i), i, entry);
    ASSERT_TRUE(write(leader(), 0, entry));
  }
  run_for(3s);
  at(n3).slow_disk(200ms, 200ms);
  restart(n3);
  uint64_t most = 0;
  EXPECT_TRUE(within(60s, [&] {
    uint64_t in_flight = 0;
    for (size_t i = 0; i < groups; ++i)
      in_flight += replica_on(leader(i), i).metrics().replication[n3].in_flight.value;
    most = std::max(most, in_flight);
    return all_sleep_within(0s);
  }));
  EXPECT_GT(most, entry);
  EXPECT_LE(most, options_.budgets.memory.value);
}

TEST_F(crowd_test, leaders_spread_over_the_hosts_and_then_stay) {
  options_.balance_leaders = true;
  begin(60);
  at(n3).kill();
  run_for(5s);
  restart(n3);
  run_for(15s);
  for (const auto id : all().ids()) EXPECT_NEAR(static_cast<double>(led_by(id)), 20, 1);
  const auto before = elections();
  run_for(60s);
  EXPECT_EQ(elections(), before);
  EXPECT_TRUE(all_sleep_within(0s));
}

// Its leaders would give the leaderships back, and each change stops the group for some syncs.
TEST_F(crowd_test, a_host_with_a_slow_disk_gets_no_leaderships_until_the_disk_has_recovered) {
  options_.balance_leaders = true;
  begin(6);
  at(n3).kill();
  run_for(5s);
  at(n3).slow_disk(3 * options_.timing.lease(), 3 * options_.timing.lease());
  restart(n3);
  const auto before = elections();
  run_for(30s);
  EXPECT_EQ(elections(), before);

  at(n3).slow_disk(1ms, 1ms);
  EXPECT_TRUE(within(30s, [&] { return led_by(n3) == 2; }));
}

TEST_F(crowd_test, leaders_spread_if_all_disks_are_slow) {
  options_.balance_leaders = true;
  begin(6);
  at(n3).kill();
  run_for(5s);
  for (const auto id : all().ids())
    at(id).slow_disk(2 * options_.timing.lease(), 2 * options_.timing.lease());
  restart(n3);
  EXPECT_TRUE(within(60s, [&] { return led_by(n3) == 2; }));
}

TEST_F(crowd_test, no_leadership_is_offered_to_a_replica_that_does_not_run) {
  options_.balance_leaders = true;
  begin(6);
  for (size_t i = 0; i < plans_.size(); ++i) replica_on(n3, i).handle().stop();
  run_for(3s);
  for (size_t i = 0; i < plans_.size(); ++i) ASSERT_TRUE(write(n1, i));
  run_for(10s);
  size_t requests = 0;
  watch<core::append_request>([&](node_id, node_id, const core::append_request&) { ++requests; });
  run_for(10s);  // until just before the sweep
  all().net().watch(nullptr);
  EXPECT_EQ(requests, 0U);
}

}  // namespace
}  // namespace troupe::sim
