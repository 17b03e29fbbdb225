// What wakes a group, and what does not.
#include "testing/groups/scene.h"

namespace troupe::sim {
namespace {

class sleep_test : public scene {
 protected:
  // The leader writes while it reaches only one follower, which then sleeps. Returns that one
  // first.
  std::pair<node_id, node_id> leave_a_follower_behind() {
    const auto [ahead, behind] = others(leader());
    cut(leader(), behind);
    EXPECT_TRUE(write(leader()));
    EXPECT_TRUE(within(3s, [&, id = ahead] { return replica_on(id).metrics().asleep; }));
    return {ahead, behind};
  }

  // Counts the requests between hosts.
  std::pair<size_t, size_t> pulses_and_others_in(duration time) {
    size_t pulses = 0, others = 0;
    all().net().watch([&](node_id, node_id, const caf::message& m) {
      const auto* command = m.match_elements<admin_request>()
                                ? std::get_if<host_command>(&m.get_as<admin_request>(0).command)
                                : nullptr;
      if (!m.match_elements<admin_reply>()) ++(command && command->is_pulse ? pulses : others);
    });
    run_for(time);
    all().net().watch(nullptr);
    return {pulses, others};
  }
};

TEST_F(sleep_test, idle_hosts_send_only_pulses_however_many_groups_they_have) {
  begin(1);
  run_for(1s);
  const auto with_one = pulses_and_others_in(60s);
  create_groups(40);
  run_for(1s);
  EXPECT_GT(with_one.first, 0U);
  EXPECT_EQ(with_one.second, 0U);
  EXPECT_EQ(pulses_and_others_in(60s), with_one);
}

TEST_F(sleep_test, the_first_request_after_a_sleep_is_served_at_any_host) {
  begin();
  for (const auto id : all().ids()) {
    for (const auto mode : {read_mode::linearizable, read_mode::lease, read_mode::follower}) {
      run_for(2s);
      EXPECT_TRUE(succeeds(begin_read(id, mode)));
    }
    run_for(2s);
    EXPECT_TRUE(write(id));
  }
  EXPECT_TRUE(all_sleep_within(1s));
  EXPECT_EQ(elections(), 1U);
}

TEST_F(sleep_test, a_sleeping_leader_can_be_barred_and_hands_over_when_a_successor_returns) {
  begin();
  run_for(10s);
  const auto old = leader();
  const auto [near, far] = others(old);
  core::member_change bar{core::member_change::kind::set_never_campaigns};
  bar.nodes[old].never_campaigns = bar.nodes[far].never_campaigns = true;
  at(near).kill();
  const admin_request order{{}, change_members{{bar}}};
  ASSERT_EQ(await(send<admin_reply>(all().door(g(), old), order)).reply.code, raft_errc::none);
  run_for(2s);  // a transfer to the host that was just killed fails
  for (int i = 0; i < 300; ++i, run_for(100ms)) ASSERT_TRUE(write(old));
  restart(near);
  EXPECT_TRUE(within(90s, [&, id = near] { return leader() == id; }));
}

TEST_F(sleep_test, a_moved_host_whose_replica_never_campaigns_completes_a_majority) {
  begin();
  run_for(10s);
  const auto old = leader();
  const auto [near, far] = others(old);
  core::member_change bar{core::member_change::kind::set_never_campaigns};
  bar.nodes[far].never_campaigns = true;
  const admin_request order{{}, change_members{{bar}}};
  ASSERT_EQ(await(send<admin_reply>(all().door(g(), old), order)).reply.code, raft_errc::none);
  ASSERT_TRUE(all_sleep_within(10s));
  at(old).kill();
  at(far).kill();
  all().move(far);
  restart(far);
  ASSERT_TRUE(within(10s, [&, id = near] { return leader() == id; }));
  EXPECT_TRUE(write(near));
}

TEST_F(sleep_test, a_roll_call_wakes_a_group_unless_it_only_tells_an_address) {
  begin();
  run_for(10s);
  const auto [to, from] = others(leader());
  core::vote_request call{.from = from, .to = to};
  call.last.index = log_index(1);
  call.incarnation = 1;
  await(send<core::vote_reply>(all().door(g(), to), call));
  EXPECT_EQ(all().why_restless(g()), "");
  call.incarnation = 0;
  await(send<core::vote_reply>(all().door(g(), to), call));
  EXPECT_NE(all().why_restless(g()), "");
}

TEST_F(sleep_test, an_order_to_upgrade_does_not_take_sleeping_members_for_silent_ones) {
  begin();
  run_for(10s);
  const auto upgrade = [&] {
    const admin_request order{{}, switch_version{}};
    return await(send<admin_reply>(all().door(g(), leader()), order)).reply.code;
  };
  EXPECT_EQ(upgrade(), raft_errc::busy);
  run_for(100ms);
  EXPECT_EQ(upgrade(), raft_errc::none);
}

TEST_F(sleep_test, a_sleeper_with_the_longer_log_wins_promptly_when_its_leader_is_lost) {
  begin();
  const auto old = leader();
  const auto ahead = leave_a_follower_behind().first;
  isolate(old);
  EXPECT_TRUE(within(1500ms, [&] { return leader() == ahead; }));
  EXPECT_TRUE(write(ahead));
}

TEST_F(sleep_test, vote_requests_do_not_delay_the_election_of_a_sleeper) {
  begin();
  core::vote_request hopeless;
  const auto old = leader();
  watch<core::vote_request>([&](node_id, node_id to, const core::vote_request& m) {
    if (to != old) hopeless = m;
  });
  const auto sides = leave_a_follower_behind();
  ASSERT_TRUE(within(3s, [&] { return hopeless.from == sides.second; }));
  all().net().watch(nullptr);
  hopeless.wanted.leader = {term(2), sides.second};
  at(old).kill();
  EXPECT_TRUE(within(1500ms, [&] {
    hopeless.wanted.leader.in = hopeless.wanted.leader.in.next();
    send<core::vote_reply>(all().door(g(), sides.first), hopeless);
    return leader() == sides.first;
  }));
}

TEST_F(sleep_test, sleeping_leaders_give_way_when_their_disk_hangs) {
  begin(8);
  const auto stalled = leader();
  at(stalled).stall_disk(true);
  EXPECT_TRUE(within(5s, [&] { return led_by(stalled) == 0; }));
  run_for(1s);
  for (size_t i = 0; i < plans_.size(); ++i) EXPECT_TRUE(write(others(stalled).first, i));
  at(stalled).stall_disk(false);
  EXPECT_TRUE(all_sleep_within(5s));
}

TEST_F(sleep_test, a_group_replaces_a_leader_that_stalls_while_its_host_pulses) {
  begin();
  const auto old = leader();
  const auto stalled = {replica_on(old).handle().server().id(),
                        replica_on(old).current_leader().id()};
  for (const auto actor : stalled) all().steps().pause(actor);
  begin_write(others(old).first);
  EXPECT_TRUE(within(2s, [&] { return leader() != old; }));
  EXPECT_TRUE(write(leader()));
  for (const auto actor : stalled) all().steps().resume(actor);
  EXPECT_TRUE(all_sleep_within(40s));
}

TEST_F(sleep_test, a_leader_does_not_stay_asleep_if_its_quorum_was_lost_after_it_agreed) {
  begin();
  const auto old = leader();
  const auto actor = replica_on(old).current_leader().id();
  ASSERT_TRUE(write(old));
  watch<core::append_request>([&](node_id, node_id, const core::append_request& m) {
    if (m.sleep) all().steps().pause(actor);
  });
  const auto [first, second] = others(old);
  ASSERT_TRUE(within(2s, [&, a = first, b = second] {
    return replica_on(a).metrics().asleep && replica_on(b).metrics().asleep;
  }));
  run_for(10ms);
  all().net().watch(nullptr);
  ASSERT_FALSE(replica_on(old).metrics().asleep);
  at(first).kill();
  at(second).kill();
  run_for(2s);
  all().steps().resume(actor);
  run_for(3s);
  const auto m = replica_on(old).metrics();
  EXPECT_FALSE(m.asleep && m.role == node_role::leader);
}

TEST_F(sleep_test, groups_sleep_while_a_host_is_dead_and_catch_it_up_on_its_return) {
  begin(8);
  at(n3).cut_power();
  run_for(2s);
  for (size_t i = 0; i < plans_.size(); ++i) EXPECT_TRUE(write(n1, i));
  run_for(3s);
  EXPECT_EQ(pulses_and_others_in(60s).second, 0U);
  restart(n3);
  EXPECT_TRUE(all_sleep_within(2s));
}

TEST_F(sleep_test, a_leadership_is_transferred_over_a_link_that_broke_during_the_sleep) {
  begin();
  for (const auto broken : {200ms, 700ms, 5000ms}) {
    const auto from = leader(), to = others(from).first;
    cut(from, to);
    run_for(broken);
    all().net().heal();
    const admin_request order{request_id(1), transfer{to}, 2s};
    EXPECT_EQ(await(send<admin_reply>(all().door(g(), from), order)).reply.code, raft_errc::none);
    ASSERT_TRUE(all_sleep_within(2s));
    EXPECT_EQ(leader(), to);
  }
}

TEST_F(sleep_test, a_follower_that_is_cut_off_from_a_sleeping_leader_does_not_depose_it) {
  begin(8);
  const auto before = elections();
  cut(n1, n2);
  run_for(10s);
  EXPECT_EQ(elections(), before);
}

TEST_F(sleep_test, a_follower_that_missed_the_last_append_does_not_sleep_without_it) {
  begin();
  const auto from = leader(), to = others(from).first;
  all().net().cut(from, to);
  ASSERT_TRUE(write(from));
  all().net().heal();
  EXPECT_TRUE(all_sleep_within(3s));
}

TEST_F(sleep_test, a_follower_that_caught_up_by_a_snapshot_takes_over_without_a_further_write) {
  options_.compaction.snapshot_after_entries = 1;
  begin();
  const auto from = leader(), to = others(from).first;
  isolate(to);
  run_for(2s);
  for (int i = 0; i < 20; ++i) ASSERT_TRUE(write(from));
  await(send<admin_reply>(all().door(g(), from), admin_request{{}, snapshot_now{from}}));
  run_for(2s);
  all().net().heal();
  ASSERT_TRUE(all_sleep_within(3s));
  ASSERT_EQ(g().rules.installs(), 1U);
  at(from).order(transfer{to}, g().id);
  EXPECT_TRUE(within(1s, [&] { return leader() == to; }));
}

TEST_F(sleep_test, a_restarted_follower_learns_its_leader_and_deposes_nobody) {
  begin();
  const auto follower = others(leader()).first;
  const auto led = replica_on(leader()).metrics().vote;
  for (const auto down : {0ms, 300ms, 5000ms}) {
    at(follower).kill();
    run_for(down);
    restart(follower);
    EXPECT_TRUE(all_sleep_within(2s));
    for (const auto id : all().ids()) EXPECT_EQ(replica_on(id).metrics().vote, led);
  }
}

TEST_F(sleep_test, stalled_appends_suppress_no_heartbeats) {
  begin();
  const auto leads = leader();
  const auto followers = others(leads);
  for (const auto id : {followers.first, followers.second}) at(id).stall_disk(true);
  auto last = all().now();
  duration longest{0};
  watch<core::append_request>([&](node_id, node_id to, const core::append_request&) {
    if (to == followers.first) {
      longest = std::max(longest, all().now() - last);
      last = all().now();
    }
  });
  const auto written = begin_write(leads);
  for (int i = 0; i < 50; ++i) {
    begin_write(leads);
    run_for(100ms);
  }
  all().net().watch(nullptr);
  EXPECT_FALSE(written->came);
  EXPECT_LT(std::max(longest, all().now() - last), options_.timing.election_timeout_min);
  for (const auto id : {followers.first, followers.second}) at(id).stall_disk(false);
  EXPECT_TRUE(succeeds(written));
  EXPECT_EQ(elections(), 1U);
}

TEST_F(sleep_test, what_is_due_in_a_sleeping_group_happens_in_time) {
  options_.remind_after_ms = 10'000;
  begin();
  ASSERT_TRUE(write(leader()));
  run_for(9900ms);
  EXPECT_EQ(all().why_restless(g()), "");
  for (const auto id : all().ids()) EXPECT_TRUE(replica_on(id).machine().due());
  run_for(200ms);
  for (const auto id : all().ids()) EXPECT_FALSE(replica_on(id).machine().due());
  EXPECT_TRUE(all_sleep_within(1s));
}

TEST_F(sleep_test, a_leader_that_was_paused_and_replaced_serves_no_stale_read) {
  begin();
  for (const auto mode : {read_mode::lease, read_mode::linearizable, read_mode::follower}) {
    const auto old = leader();
    at(old).freeze(true);
    ASSERT_TRUE(within(2s, [&] { return leader() != old; }));
    ASSERT_TRUE(write(leader()));
    isolate(old);
    const auto stale = begin_read(old, mode);
    run_for(10ms);
    at(old).freeze(false);
    EXPECT_FALSE(succeeds(stale));
    all().net().heal();
    ASSERT_TRUE(all_sleep_within(3s));
  }
}

TEST_F(sleep_test, a_group_whose_program_works_while_leading_stays_awake_and_keeps_its_lease) {
  begin(2);
  const auto calls = std::make_shared<std::string>();
  for (const auto id : all().ids())
    replica_on(id).handle().while_leading([calls](const leader_lease&) { *calls += "start "; },
                                          [calls](const leader_lease&) { *calls += "stop "; });
  run_for(20s);
  EXPECT_EQ(*calls, "start ");
  EXPECT_FALSE(replica_on(leader()).metrics().asleep);
  EXPECT_EQ(all().why_restless(g(1)), "");
}

}  // namespace
}  // namespace troupe::sim
