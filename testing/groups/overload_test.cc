// Hosts with more work than they can do. Work takes no virtual time, so paused actors and slow
// disks stand in for long queues.
#include <map>
#include <set>
#include <vector>

#include "actors/protocol/leader/leader.h"
#include "testing/groups/scene.h"
#include "testing/simulator/cluster/inside.h"

namespace troupe::sim {
namespace {

class overload_test : public scene {
 protected:
  static constexpr size_t few = 8;

  // These two return the actors of the first group that they have paused.
  std::vector<caf::actor_id> pause_followers() {
    const auto [a, b] = others(leader());
    std::vector paused{replica_on(a).handle().server().id(), replica_on(b).handle().server().id()};
    for (const auto actor : paused) all().steps().pause(actor);
    return paused;
  }
  std::vector<caf::actor_id> pause_leader() {
    auto& led = replica_on(leader());
    std::vector paused{led.handle().server().id(), led.current_leader().id()};
    for (const auto& [id, actor] : inside<troupe::leader>(led.current_leader())->replicators())
      paused.push_back(actor.id());
    for (const auto actor : paused) all().steps().pause(actor);
    return paused;
  }
  void resume(const std::vector<caf::actor_id>& paused) {
    for (const auto actor : paused) all().steps().resume(actor);
  }
  void keep_busy_for(duration time) {
    for (const auto end = all().now() + time; all().now() < end; run_for(50ms))
      for (size_t i = 0; i < plans_.size(); ++i)
        if (const auto id = leader(i)) begin_read(id, read_mode::lease, i);
  }
};

TEST_F(overload_test, late_heartbeats_cause_no_election_while_pulses_arrive) {
  begin(few);
  const auto before = elections();
  for (int i = 0; i < 10; ++i) {
    keep_busy_for(500ms);
    const auto paused = pause_leader();
    keep_busy_for(500ms);
    resume(paused);
  }
  EXPECT_EQ(elections(), before);
}

TEST_F(overload_test, late_answers_fail_no_write_while_pulses_arrive_but_end_the_lease) {
  begin(few);
  keep_busy_for(500ms);
  const auto paused = pause_followers();
  keep_busy_for(500ms);
  const auto read = begin_read(leader(), read_mode::lease), written = begin_write(leader());
  keep_busy_for(100ms);
  EXPECT_FALSE(read->came);
  resume(paused);
  EXPECT_TRUE(succeeds(read));
  EXPECT_TRUE(succeeds(written));
}

TEST_F(overload_test, a_leader_that_stalls_on_a_busy_host_is_replaced) {
  begin(few);
  keep_busy_for(500ms);
  const auto old = leader();
  const auto paused = pause_leader();
  keep_busy_for(1500ms);
  EXPECT_NE(leader(), old);
  EXPECT_TRUE(write(leader()));
  resume(paused);
}

TEST_F(overload_test, a_leader_whose_followers_stall_on_busy_hosts_steps_down) {
  begin(few);
  keep_busy_for(500ms);
  const auto old = leader();
  const auto paused = pause_followers();
  keep_busy_for(1500ms);
  EXPECT_NE(replica_on(old).metrics().role, node_role::leader);
  resume(paused);
}

TEST_F(overload_test, a_host_admits_a_bounded_amount_at_once_and_each_group_in_its_turn) {
  constexpr size_t groups = 90, entry = 200 << 10;
  options_.journal = MiB(8);
  options_.segment_size = MiB(1);
  begin(groups);
  keep_busy_for(100ms);
  for (const auto id : all().ids()) at(id).stall_disk(true);
  std::map<node_id, std::set<group_id>> admitted;
  watch<core::append_request>([&](node_id from, node_id, const core::append_request& m) {
    if (!m.batches.empty()) admitted[from].insert(m.group);
  });
  std::vector<pending<outcome>> writes;
  while (writes.size() < groups) writes.push_back(begin_write(n1, writes.size(), entry));
  run_for(20ms);
  all().net().watch(nullptr);
  EXPECT_FALSE(admitted.empty());
  for (const auto& [host, sent] : admitted) EXPECT_LE(sent.size() * entry, MiB(5).value);
  for (const auto id : all().ids()) at(id).stall_disk(false);
  for (const auto& written : writes) EXPECT_TRUE(succeeds(written));
}

TEST_F(overload_test, clients_do_not_wait_for_the_long_heartbeats_of_many_groups) {
  options_.journal = MiB(1);
  options_.segment_size = KiB(2);
  options_.timing = core::timing::with_election_timeout(30ms);
  begin(300);
  keep_busy_for(200ms);
  const auto [a, b] = others(leader());
  for (const auto follower : {a, b, a, b}) {
    begin_write(leader());
    const auto read = begin_read(follower, read_mode::follower);
    keep_busy_for(50ms);
    EXPECT_TRUE(read->came);
  }
  for (const auto slow : {a, b}) {
    const auto server = replica_on(slow).handle().server().id();
    all().steps().pause(server);
    const auto written = begin_write(leader());
    keep_busy_for(100ms);
    EXPECT_TRUE(written->came);
    all().steps().resume(server);
  }
}

TEST_F(overload_test, a_confirmed_read_does_not_make_a_write_wait_for_a_long_heartbeat) {
  options_.journal = MiB(1);
  options_.segment_size = KiB(2);
  options_.timing = core::timing::with_election_timeout(30ms);
  begin(300);
  keep_busy_for(200ms);
  const auto [a, b] = others(leader());
  for (const auto slow : {a, b, a, b}) {
    ASSERT_TRUE(write(leader()));
    at(slow).stall_disk(true);
    begin_read(leader(), read_mode::linearizable);
    const auto written = begin_write(leader());
    keep_busy_for(100ms);
    EXPECT_TRUE(written->came);
    at(slow).stall_disk(false);
  }
}

TEST_F(overload_test, pulses_do_not_make_a_stalled_replica_part_of_a_new_quorum) {
  begin(few);
  keep_busy_for(500ms);
  const auto [stalled, leaving] = others(leader());
  const auto server = replica_on(stalled).handle().server().id();
  all().steps().pause(server);
  keep_busy_for(400ms);
  change_members removal;
  removal.changes.push_back({core::member_change::kind::remove_nodes, {{leaving, {}}}, {}});
  send<admin_reply>(all().door(g(), leader()), admin_request{{}, removal, 100ms});
  keep_busy_for(50ms);
  EXPECT_FALSE(replica_on(leader()).metrics().members.joint());
  EXPECT_TRUE(write(leader()));
  all().steps().resume(server);
}

TEST_F(overload_test, hundreds_of_busy_groups_elect_in_turns_when_a_host_dies) {
  options_.journal = MiB(1);
  options_.segment_size = KiB(2);
  begin(300);
  const auto before = elections(), orphans = led_by(n3);
  ASSERT_GT(orphans, 0U);
  keep_busy_for(500ms);
  at(n3).kill();
  keep_busy_for(2s);
  EXPECT_EQ(led_by({}), 0U);
  EXPECT_LE(elections() - before, orphans * 11 / 10);
  restart(n3);
  EXPECT_TRUE(all_sleep_within(10s));
}

}  // namespace
}  // namespace troupe::sim
