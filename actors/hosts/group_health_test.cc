// Which replicas keep a host from being ready.
#include "actors/hosts/group_health.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "actors/hosts/replica_judge.h"

namespace troupe::monitoring {
namespace {

using namespace std::chrono_literals;

class group_health_test : public testing::Test {
 protected:
  group_health_test() {
    m_.id = node_id(1);
    m_.life = node_life::running;
    m_.leader = {term(1), node_id(2)};
    m_.members = core::membership::of_majority({{node_id(1), "a:1"}, {node_id(2), "b:1"}});
    m_.found = m_.committed = m_.cluster_committed = m_.applied = log_index(9);
  }

  group_health assess(bool is_founder = true) const {
    auto g = assess_replica(m_, is_founder, host_);
    g.name = "orders";
    return g;
  }
  std::string unready_after(duration time) {
    std::vector groups{assess()};
    return readiness_.update(groups, host_.now += time);
  }

  metrics m_;
  host_facts host_{{}, instant(1h), {node_id(1), node_id(2)}};
  host_readiness readiness_;
};

TEST_F(group_health_test, a_host_is_not_ready_before_each_group_has_a_leader_and_has_caught_up) {
  const auto leader = std::exchange(m_.leader, {});
  EXPECT_EQ(unready_after(0s), "1 of 1 groups cannot serve here; orders: no leader is known");
  m_.leader = leader;
  m_.cluster_committed = log_index(100'000);
  EXPECT_THAT(unready_after(0s), testing::EndsWith("it is catching up"));
  m_.applied = log_index(99'999);
  EXPECT_EQ(unready_after(0s), "");
}

TEST_F(group_health_test, a_ready_host_stays_ready_through_an_election_but_not_through_an_outage) {
  ASSERT_EQ(unready_after(0s), "");
  m_.leader = {};
  EXPECT_EQ(unready_after(10s), "");
  EXPECT_EQ(unready_after(2s), "");
  EXPECT_NE(unready_after(1s), "");
}

TEST_F(group_health_test, a_group_that_serves_nowhere_keeps_no_host_from_being_ready) {
  const auto unready_in_outage = [&](duration time) {
    return readiness_.update({assess()}, host_.now += time, host_readiness::group_names{"orders"});
  };
  m_.leader = {};
  EXPECT_NE(unready_in_outage(0s), "") << "it may not have reached all hosts yet";
  EXPECT_EQ(unready_in_outage(3s), "");
  EXPECT_EQ(unready_in_outage(1h), "");
  EXPECT_NE(unready_after(1s), "") << "the group serves at another host";
  m_.life = node_life::starting;
  EXPECT_NE(unready_in_outage(1s), "");
  m_.life = node_life::failed;
  EXPECT_NE(unready_in_outage(1s), "");
}

TEST_F(group_health_test, a_failed_replica_counts_at_once) {
  ASSERT_EQ(unready_after(0s), "");
  m_.life = node_life::failed;
  m_.failure_text = "it threw";
  EXPECT_THAT(unready_after(0s), testing::HasSubstr("it threw"));
}

TEST_F(group_health_test, a_machine_stalls_only_while_it_applies_nothing) {
  stall_times stalls;
  const auto unready_at = [&](uint64_t applied) {
    stalls.update({{"orders", log_index(applied)}}, host_.now += 2s);
    return readiness_.update(
        {assess_replica(m_, true, host_, stalls.of("orders", log_index(applied)))}, host_.now);
  };
  for (const uint64_t applied : {1, 2, 3, 3, 4, 4}) ASSERT_EQ(unready_at(applied), "");
  EXPECT_THAT(unready_at(4), testing::EndsWith("no pending write has been applied for 4 s"));
  EXPECT_EQ(stalls.of("orders", log_index(5)), 0s);
}

TEST_F(group_health_test, a_replica_that_joins_holds_nothing_up_but_a_founder_does) {
  m_.members = {};
  EXPECT_EQ(assess(/*is_founder=*/false).state, group_state::joining);
  EXPECT_EQ(assess(/*is_founder=*/true).state, group_state::unavailable);
}

TEST_F(group_health_test, a_silent_host_degrades_its_groups_and_this_host_stays_ready) {
  const auto healthy = assess();
  host_.answering.erase(node_id(2));
  EXPECT_EQ(assess().problem, "host 2 does not answer");
  EXPECT_TRUE(is_worse(assess(), healthy));
  EXPECT_EQ(unready_after(0s), "");
}

}  // namespace
}  // namespace troupe::monitoring
