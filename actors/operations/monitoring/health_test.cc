// Which nodes are well, and which can serve clients.
#include "actors/operations/monitoring/health.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::monitoring {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

constexpr instant now{1h};

// A follower of node 2 that has all that its log held when it started.
metrics follower() {
  metrics m;
  m.id = node_id(1);
  m.life = node_life::running;
  m.role = node_role::follower;
  m.leader = {term(1), node_id(2)};
  m.members = core::membership::of_majority(
      {{node_id(1), "a:1"}, {node_id(2), "b:1"}, {node_id(3), "c:1"}});
  m.found = m.committed = m.cluster_committed = m.applied = log_index(9);
  return m;
}

std::string hindrance_of(const metrics& m) { return hindrance(m, {}, now, {}); }

TEST(health_test, a_node_is_well_until_it_ends) {
  metrics m;
  EXPECT_EQ(illness(m, {}), "");
  m.life = node_life::running;
  EXPECT_EQ(illness(m, {}), "");
  m.life = node_life::failed;
  m.failure_text = "log store failed; exiting: <disk>";
  EXPECT_THAT(illness(m, {}), HasSubstr("<disk>"));
}

TEST(health_test, a_follower_with_its_state_serves_clients) {
  EXPECT_EQ(hindrance_of(follower()), "");
}

TEST(health_test, a_node_without_a_leader_or_its_state_serves_nobody) {
  EXPECT_THAT(hindrance_of({}), HasSubstr("starting"));
  auto m = follower();
  m.leader = {};
  EXPECT_THAT(hindrance_of(m), HasSubstr("no leader"));
  m = follower();
  m.members = {};
  EXPECT_THAT(hindrance_of(m), HasSubstr("no member"));
  m = follower();
  m.applied = log_index(8);
  EXPECT_THAT(hindrance_of(m), HasSubstr("still loading"));
  m = follower();
  m.restoring = {1, 2};
  EXPECT_THAT(hindrance_of(m), HasSubstr("still loading"));
  m = follower();
  m.state_lost = "it is corrupt";
  EXPECT_THAT(hindrance_of(m), HasSubstr("it is corrupt"));
}

TEST(health_test, a_node_is_not_ready_while_writes_are_refused) {
  auto m = follower();
  m.disk_full = true;
  EXPECT_EQ(hindrance_of(m), "") << "it forwards writes";
  m.short_of_space = true;
  EXPECT_THAT(hindrance_of(m), HasSubstr("lack of free space"));
  m = follower();
  m.usage.data = {byte_count(11), byte_count(10), /*full=*/false};
  EXPECT_EQ(hindrance_of(m), "") << "keys are evicted";
  m.usage.data = {byte_count(11), byte_count(10), /*full=*/true};
  EXPECT_THAT(hindrance_of(m), HasSubstr("its limit is 10"));
  m.usage.data = {byte_count(9), byte_count(10), /*full=*/true};
  EXPECT_THAT(hindrance_of(m), HasSubstr("the disk of the data is nearly full"));
}

TEST(health_test, a_stalled_node_is_first_unready_and_later_unhealthy) {
  for (const auto part : {&stalls::server, &stalls::machine, &stalls::disk}) {
    stalls stalled;
    stalled.*part = 2s;
    EXPECT_EQ(hindrance(follower(), stalled, now, {}), "");
    stalled.*part = 5s;
    EXPECT_THAT(hindrance(follower(), stalled, now, {}), HasSubstr("for 5 s"));
    EXPECT_EQ(illness(follower(), stalled), "");
    stalled.*part = 1min;
    EXPECT_THAT(illness(follower(), stalled), HasSubstr("for 60 s"));
  }
}

TEST(health_test, writes_that_wait_for_other_nodes_are_no_reason_to_restart) {
  EXPECT_THAT(hindrance(follower(), {.writes = 1h}, now, {}), HasSubstr("no pending write"));
  EXPECT_EQ(illness(follower(), {.writes = 1h}), "");
}

TEST(health_test, a_machine_has_time_for_its_longest_command) {
  EXPECT_EQ(illness(follower(), {.machine = 5min}, /*longest_command=*/5min), "");
  EXPECT_NE(illness(follower(), {.machine = 6min}, /*longest_command=*/5min), "");
}

TEST(health_test, a_leader_serves_clients_while_a_quorum_answers_it) {
  auto m = follower();
  m.role = node_role::leader;
  m.leader = {term(1), m.id};
  m.quorum_acked = now - 100ms;
  EXPECT_EQ(hindrance_of(m), "");
  m.quorum_acked = now - 1s;
  EXPECT_THAT(hindrance_of(m), HasSubstr("no write quorum"));
  m.woke_at = now - 10ms;
  EXPECT_EQ(hindrance_of(m), "") << "nobody had to answer while it slept";
  m.woke_at = {};
  m.members = core::membership::of_majority({{node_id(1), "a:1"}});
  EXPECT_EQ(hindrance_of(m), "");
}

}  // namespace
}  // namespace troupe::monitoring
