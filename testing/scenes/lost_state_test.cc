// Snapshots with corrupt bytes on the disk: the log continues from a snapshot, so the node fetches
// another one for its machine.
#include "testing/scenes/members_scene.h"
#include "testing/simulator/cluster/impostor.h"

namespace troupe::sim {
namespace {

class lost_state_test : public members_scene, public testing::WithParamInterface<uint64_t> {
 protected:
  // The seed decides which byte becomes corrupt.
  stage& write_some(size_t nodes, size_t newcomers = 0) {
    auto o = present(nodes + newcomers, nodes);
    o.segment_size = KiB(4);
    stage_ = std::make_unique<stage>(o, GetParam());
    leader_ = stage_->await_leader();
    write(60);
    stage_->run_for(200ms);
    return *stage_;
  }
  // Each node has a snapshot, and no log before it.
  stage& play(size_t nodes) {
    auto& s = write_some(nodes);
    for (const auto id : s.nodes().up()) compact(id);
    return s;
  }
  void write(int count, size_t bytes = 16) {
    for (int i = 0; i < count; ++i)
      ASSERT_EQ(stage_->write(leader_, 5s, bytes).code, raft_errc::none);
  }
  void compact(node_id id) {
    const auto made = stage_->admin(leader_, snapshot_now{id});
    ASSERT_EQ(made.code, raft_errc::none) << made.why;
    ASSERT_EQ(stage_->admin(leader_, purge_now{id, made.at.index}).code, raft_errc::none);
  }
  void damage(node_id id) {
    ASSERT_TRUE(stage_->nodes().rot_snapshot(id));
    up_again(id);
    EXPECT_GT(stage_->of(id).purged, log_index(0)) << "else nothing is lost";
  }
  void cut_off(node_id id) {
    for (const auto other : stage_->nodes().ids())
      stage_->net().cut(id, other), stage_->net().cut(other, id);
  }
  node_id third(node_id a, node_id b) const {
    for (const auto id : stage_->nodes().ids())
      if (id != a && id != b) return id;
    return {};
  }
  // The log of `leader` begins behind the end of that of `behind`, and only the log of `bridge`
  // connects them. `behind` has the last entry that `bridge` purged, and is down.
  struct roles {
    node_id leader, bridge, behind;
  };
  roles play_gap(bool behind_knows_commit) {
    write_some(3);
    const roles r{leader_, a_follower(), third(leader_, a_follower())};
    open_gap(r, behind_knows_commit);
    return r;
  }
  void open_gap(const roles& r, bool behind_knows_commit, size_t bytes = 16) {
    auto& s = *stage_;
    if (!behind_knows_commit) {
      for (const auto id : s.nodes().ids())
        if (id != r.behind) s.net().cut(r.leader, id);
      s.net().cut(r.behind, r.leader);
    }
    const auto before = s.of(r.behind).last;
    // Each batch has a segment of its own, and a purge leaves the newest one.
    for (int i = 0; i < 2; ++i) s.begin_write(r.leader), s.run_for(10ms);
    s.run_for(behind_knows_commit ? 2s : 20ms);  // a node saves its commit index with a delay
    const auto has = s.of(r.behind);
    EXPECT_GT(has.last, before);
    EXPECT_EQ(has.applied == has.last, behind_knows_commit);
    s.nodes().kill(r.behind);
    s.net().heal();
    EXPECT_TRUE(s.run_until(
        [&] { return s.nodes().handle_of(r.bridge).metrics().applied >= has.last; }, 5s));
    compact(r.bridge);
    EXPECT_EQ(s.of(r.bridge).purged, has.last);
    write(20, bytes);
    compact(r.leader);
  }
  // The learners have the ids after those of the voters.
  stage& play_with_learners(size_t voters, size_t learners) {
    auto& s = write_some(voters, learners);
    for (uint64_t id = voters + 1; id <= voters + learners; ++id)
      EXPECT_EQ(order(change(kind::add_nodes, {id})), raft_errc::none) << reply_.why;
    s.run_for(1s);
    write(60);
    s.run_for(200ms);
    return s;
  }
  // The bridge is a learner, and the third voter is lost: nothing can be committed without
  // `behind`, so no operator could promote the learner.
  roles play_gap_at_learner(bool behind_knows_commit, size_t bytes = 16) {
    auto& s = play_with_learners(3, 1);
    const roles r{leader_, node_id(4), a_follower()};
    open_gap(r, behind_knows_commit, bytes);
    s.nodes().kill(third(r.leader, r.behind));
    return r;
  }
  // The same, but `behind` led before, and its log ends with entries that were never committed.
  roles play_gap_at_old_leader() {
    auto& s = play_with_learners(3, 1);
    const auto behind = leader_;
    const node_id bridge(4);
    compact(bridge);
    s.run_for(2s);
    const auto common = s.of(behind).last;
    cut_off(behind);
    for (int i = 0; i < 5; ++i) s.begin_write(behind, 16, /*count=*/10), s.run_for(10ms);
    EXPECT_GT(s.of(behind).last, common);
    s.nodes().kill(behind);
    s.net().heal();
    s.net().cut(bridge, behind);  // or the learner would fetch that state itself
    const roles r{leader_ = s.await_leader(), bridge, behind};
    write(20, /*bytes=*/30'000);
    compact(r.leader);
    s.nodes().kill(third(r.leader, r.behind));
    return r;
  }
  // The old leader loses its state, and leads again.
  void lose_leaders_state(const roles& r) {
    ASSERT_TRUE(stage_->nodes().rot_snapshot(r.leader));
    up_again(r.leader), up_again(r.behind);
    ASSERT_TRUE(stage_->run_until([&] { return stage_->leader() == r.leader; }, 20s));
  }
  void lose_both_states(const roles& r) {
    ASSERT_TRUE(stage_->nodes().rot_snapshot(r.bridge));
    lose_leaders_state(r);
    up_again(r.bridge);
  }
  // The bridge moves, and is stopped again. The leader appends the new address but cannot commit
  // it, so it makes no further change.
  void leave_a_move_uncommitted(const roles& r) {
    auto& nodes = stage_->nodes();
    nodes.kill(r.bridge);
    nodes.move(r.bridge);
    up_again(r.bridge);
    EXPECT_TRUE(
        stage_->run_until([&] { return nodes.finds(nodes.members_at(r.leader), r.bridge); }, 20s));
    nodes.kill(r.bridge);
  }
  // Runs until a node sends such a message, and returns the receiver.
  template <class Message>
  node_id await_message(const std::function<bool(const Message&)>& matches = [](const Message&) {
    return true;
  }) {
    node_id receiver;
    stage_->net().watch_for<Message>([&](node_id /*from*/, node_id to, const Message& m) {
      if (matches(m)) receiver = to;
    });
    EXPECT_TRUE(stage_->run_until([&] { return receiver != node_id(); }, 60s));
    stage_->net().watch(nullptr);
    return receiver;
  }
  void expect_all_whole_again(uint64_t applied) {
    auto& s = *stage_;
    const auto running = s.nodes().up();
    const auto is_whole = [&](node_id id) { return s.applied_at(id) >= applied; };
    EXPECT_TRUE(s.run_until([&] { return std::ranges::all_of(running, is_whole); }, 60s));
    EXPECT_TRUE(s.write_somewhere(10s));
  }
  bool same_as_leader(node_id id) {
    auto& s = *stage_;
    const auto leader = s.leader();
    return leader && s.nodes().is_up(id) && s.applied_at(id) == s.applied_at(leader);
  }
  void expect_whole_again(node_id id, duration within = 10s) {
    ASSERT_TRUE(stage_->run_until([&] { return same_as_leader(id); }, within))
        << "n" << id << " has " << stage_->applied_at(id);
    EXPECT_GT(stage_->nodes().handle_of(id).metrics().snapshot, log_index(0));
  }
};

TEST_P(lost_state_test, a_follower_gets_the_state_from_another_node_and_keeps_its_log) {
  auto& s = play(3);
  const auto victim = a_follower();
  const auto term = s.term_of(leader_);
  write(5);
  const auto before = s.of(victim).last;
  damage(victim);
  write(5);
  expect_whole_again(victim);
  EXPECT_EQ(s.term_of(leader_), term) << "nobody else notices";
  EXPECT_GE(s.of(victim).last, before);
  restart(victim);
  expect_whole_again(victim);
}

TEST_P(lost_state_test, a_leader_gets_it_back_and_may_lead_again) {
  play(3);
  const auto old = leader_;
  damage(old);
  stage_->await_leader();
  expect_whole_again(old);
  leader_ = stage_->await_leader();
  if (leader_ != old) {
    ASSERT_EQ(order(transfer{old}), raft_errc::none);
  }
  leader_ = stage_->await_leader();
  EXPECT_EQ(leader_, old);
  write(1);
}

// The third node is lost, so the one without state is needed to commit.
TEST_P(lost_state_test, who_has_no_state_votes_and_acknowledges_all_the_same) {
  auto& s = play(3);
  const auto victim = a_follower();
  const auto gone = third(leader_, victim);
  for (const auto id : {victim, gone, leader_}) s.nodes().kill(id);
  ASSERT_TRUE(s.nodes().rot_snapshot(victim));
  up_again(leader_), up_again(victim);
  leader_ = s.await_leader();
  EXPECT_NE(leader_, victim);
  write(3);
  expect_whole_again(victim);
}

// A client got an acknowledgement for entries that only the node without state has. The other node
// has the whole log before them, but does not know how much of it is committed. So at first it can
// neither be elected nor provide a state, and the node without state leads.
TEST_P(lost_state_test, who_has_the_longest_log_leads_without_state_until_the_other_one_can) {
  auto& s = write_some(3);
  const auto keeps = leader_, behind = a_follower(), gone = third(keeps, behind);
  compact(keeps);
  cut_off(behind);
  write(20);
  const auto last = s.of(keeps).last;
  for (const auto id : {keeps, behind, gone}) s.nodes().kill(id);
  s.net().heal();
  ASSERT_TRUE(s.nodes().rot_snapshot(keeps));
  up_again(keeps), up_again(behind);
  ASSERT_TRUE(s.run_until([&] { return s.leader() == behind; }, 20s)) << "led by " << s.leader();
  leader_ = behind;
  EXPECT_GT(s.of(behind).last, last);
  write(3);
  expect_whole_again(keeps);
}

TEST_P(lost_state_test, a_part_of_the_log_may_be_lost_as_well) {
  auto& s = play(3);
  write(40);
  const auto victim = a_follower();
  s.run_for(200ms);
  s.nodes().rot_entry(victim, s.of(victim).purged + 20);
  damage(victim);
  write(5);
  expect_whole_again(victim, 20s);
}

TEST_P(lost_state_test, a_snapshot_that_is_gone_is_no_different) {
  auto& s = play(3);
  const auto victim = a_follower();
  ASSERT_TRUE(s.nodes().lose_snapshot(victim));
  up_again(victim);
  expect_whole_again(victim);
}

// Only the snapshot told the node which cluster it is in, and which members that has.
TEST_P(lost_state_test, who_joined_by_a_snapshot_and_loses_it_still_knows_the_members) {
  auto& s = write_some(3, /*newcomers=*/1);
  for (const auto id : ids({1, 2, 3})) compact(id);
  const node_id joined(4);
  ASSERT_EQ(order(change(kind::add_nodes, {4})), raft_errc::none) << reply_.why;
  expect_whole_again(joined);
  const bool gone = GetParam() % 2 == 0;
  ASSERT_TRUE(gone ? s.nodes().lose_snapshot(joined) : s.nodes().rot_snapshot(joined));
  up_again(joined);
  write(5);
  expect_whole_again(joined);
}

TEST_P(lost_state_test, what_nobody_has_any_more_is_not_made_up) {
  auto& s = play(3);
  for (const auto id : s.nodes().ids()) s.nodes().kill(id);
  for (const auto id : s.nodes().ids()) ASSERT_TRUE(s.nodes().rot_snapshot(id));
  for (const auto id : s.nodes().ids()) up_again(id);
  s.run_for(10s);
  EXPECT_EQ(s.nodes().up().size(), 3u);
  for (const auto id : s.nodes().up()) EXPECT_EQ(s.applied_at(id), 0u);
  EXPECT_NE(s.write(s.nodes().up().front(), 1s).code, raft_errc::none);
}

TEST_P(lost_state_test, a_node_that_is_alone_ends_and_says_what_to_do) {
  auto& s = play(1);
  ASSERT_TRUE(s.nodes().rot_snapshot(leader_));
  up_again(leader_);
  // The handle outlives the node.
  const raft handle = s.nodes().handle_of(leader_);
  EXPECT_TRUE(s.run_until(
      [&] { return handle.metrics().failure_text.find("`ctl restore`") != std::string::npos; },
      5s));
}

// The machine still has its state, so corruption that is found now costs nothing.
TEST_P(lost_state_test, a_snapshot_that_rots_while_its_node_runs_is_made_again) {
  auto& s = play(3);
  const auto victim = GetParam() % 2 == 0 ? leader_ : a_follower();
  const auto before = s.nodes().handle_of(victim).metrics().snapshot;
  // A snapshot with another end shows that it is a new one.
  write(1);
  ASSERT_TRUE(s.run_until([&] { return s.applied_at(victim) == s.applied_at(leader_); }, 10s));
  s.nodes().rot_snapshot_of_running(victim);
  EXPECT_TRUE(
      s.run_until([&] { return s.nodes().handle_of(victim).metrics().snapshot > before; }, 60s));
  restart(victim);
  leader_ = s.await_leader();
  expect_whole_again(victim);
}

// The leader continues with the file that it has open, until the follower has verified the whole
// snapshot.
TEST_P(lost_state_test, a_leader_whose_snapshot_is_damaged_sends_another_one) {
  auto& s = write_some(3);
  const auto away = a_follower();
  s.nodes().kill(away);
  write(60);
  for (const auto id : s.nodes().up()) compact(id);
  ASSERT_EQ(order(transfer{}), raft_errc::none);
  leader_ = s.await_leader();
  ASSERT_TRUE(s.nodes().rot_snapshot_of_running(leader_));
  up_again(away);
  expect_whole_again(away, 30s);
}

// -- bad blocks -----------------------------------------------------------------------------------

TEST_P(lost_state_test, a_leader_whose_snapshot_has_a_bad_block_sends_another_one) {
  auto& s = write_some(3);
  const auto away = a_follower();
  s.nodes().kill(away);
  write(60);
  for (const auto id : s.nodes().up()) compact(id);
  // A new leader has no batches at hand.
  ASSERT_EQ(order(transfer{}), raft_errc::none);
  leader_ = s.await_leader();
  ASSERT_TRUE(s.nodes().spoil_snapshot_block(leader_, s.nodes().main()));
  up_again(away);
  expect_whole_again(away, 30s);
}

TEST_P(lost_state_test, a_node_whose_snapshot_has_a_bad_block_starts_and_fetches_another_one) {
  auto& s = play(3);
  const auto victim = a_follower();
  s.nodes().kill(victim);
  ASSERT_TRUE(s.nodes().spoil_snapshot_block(victim, s.nodes().main()));
  up_again(victim);
  expect_whole_again(victim);
}

// A sole member could get no other snapshot.
TEST_P(lost_state_test, a_read_error_that_passes_costs_no_snapshot) {
  auto& s = play(1);
  const auto applied = s.applied_at(leader_);
  s.nodes().kill(leader_);
  auto& site = s.nodes().at(leader_);
  for (uint64_t n = GetParam(); site.read_errors() == (n - 1) / 8; n += 8) {
    site.fail_read(n);
    const auto is_whole = [&] {
      site.start();
      return site.is_up() && s.applied_at(leader_) == applied;
    };
    ASSERT_TRUE(s.run_until(is_whole, 5s)) << "read " << n;
    site.kill();
  }
  EXPECT_GT(site.read_errors(), 2u);
}

// -- two corrupt snapshots, and a third node that is behind ---------------------------------------

TEST_P(lost_state_test, a_leader_with_its_state_replaces_one_of_two_corrupt_snapshots) {
  const auto r = play_gap(/*behind_knows_commit=*/false);
  auto& nodes = stage_->nodes();
  // A new leader has no batches at hand.
  for (const auto id : {r.bridge, r.leader}) ASSERT_EQ(order(transfer{id}), raft_errc::none);
  ASSERT_TRUE(nodes.rot_snapshot_of_running(r.leader) && nodes.rot_snapshot_of_running(r.bridge));
  up_again(r.behind);
  order(transfer{r.behind});  // is given up if the new snapshot takes too long
  expect_whole_again(r.behind, 30s);
  // The snapshot ends with the log, so the node has acknowledged no entry since.
  EXPECT_EQ(order(transfer{r.behind}), raft_errc::none) << reply_.why;
}

TEST_P(lost_state_test, a_follower_with_its_state_replaces_one_of_two_corrupt_snapshots) {
  const auto r = play_gap(/*behind_knows_commit=*/false);
  auto& nodes = stage_->nodes();
  const auto applied = stage_->applied_at(r.leader);
  ASSERT_TRUE(nodes.rot_snapshot(r.leader) && nodes.rot_snapshot_of_running(r.bridge));
  up_again(r.leader), up_again(r.behind);
  expect_all_whole_again(applied);
}

TEST_P(lost_state_test, the_state_of_a_node_that_is_behind_replaces_two_corrupt_snapshots) {
  const auto r = play_gap(/*behind_knows_commit=*/true);
  const auto applied = stage_->applied_at(r.leader);
  lose_both_states(r);
  expect_all_whole_again(applied);
}

// The only state is too old for both logs, and the leader can send its node nothing.
TEST_P(lost_state_test, a_leader_without_state_hands_over_to_one_whose_log_begins_earlier) {
  const auto r = play_gap(/*behind_knows_commit=*/false);
  const auto applied = stage_->applied_at(r.leader);
  lose_both_states(r);
  EXPECT_TRUE(stage_->run_until([&] { return stage_->leader() == r.bridge; }, 20s));
  expect_all_whole_again(applied);
}

TEST_P(lost_state_test, a_gap_that_no_log_has_is_reported_and_causes_no_elections) {
  const auto r = play_gap(/*behind_knows_commit=*/true);
  auto& s = *stage_;
  compact(r.bridge);
  lose_both_states(r);
  s.run_for(10s);
  const auto term = s.term_of(r.leader);
  s.run_for(20s);
  EXPECT_EQ(s.term_of(r.leader), term);
  for (const auto id : {r.leader, r.bridge}) EXPECT_NE(s.of(id).state_lost, "");
  EXPECT_NE(s.of(s.leader()).obstacle, "");
  EXPECT_NE(order(transfer{r.behind}), raft_errc::none);
}

// -- learners have what the voters lack -----------------------------------------------------------

TEST_P(lost_state_test, a_leader_without_state_relays_the_log_of_a_learner) {
  const auto r = play_gap_at_learner(/*behind_knows_commit=*/GetParam() % 2 == 0);
  const auto applied = stage_->applied_at(r.leader);
  lose_both_states(r);
  expect_all_whole_again(applied);
}

// The node may have all entries by then, and have forgotten that they are committed.
TEST_P(lost_state_test, a_relay_of_many_pieces_goes_on_after_its_receiver_restarts) {
  const auto r = play_gap_at_learner(/*behind_knows_commit=*/false, /*bytes=*/30'000);
  auto& s = *stage_;
  const auto applied = s.applied_at(r.leader);
  const auto enough = s.of(r.leader).purged - (GetParam() % 2 == 0 ? 0 : 10);
  lose_both_states(r);
  const auto has = [&] { return s.nodes().handle_of(r.behind).metrics().last.index; };
  ASSERT_TRUE(s.run_until([&] { return has() >= enough; }, 20s));
  restart(r.behind);
  expect_all_whole_again(applied);
}

TEST_P(lost_state_test, a_relay_replaces_entries_that_were_never_committed) {
  const auto r = play_gap_at_old_leader();
  const auto applied = stage_->applied_at(r.leader);
  lose_both_states(r);
  expect_all_whole_again(applied);
}

// The receiver's status calls the first piece committed, but its disk still has the old entries.
TEST_P(lost_state_test, a_relay_replaces_entries_that_a_power_cut_brought_back) {
  const auto r = play_gap_at_old_leader();
  auto& s = *stage_;
  const auto applied = s.applied_at(r.leader);
  const auto common = s.of(r.bridge).purged;
  lose_both_states(r);
  const auto stale_end = s.of(r.behind).last;
  s.net().set_line(r.bridge, r.leader, {.delay = 500ms});  // a restart fits into an attempt
  await_message<core::append_request>(
      [&](const auto& m) { return m.to == r.behind && !m.batches.empty(); });
  s.nodes().at(r.behind).stall_disk(true);
  await_message<status>([&](const status& m) { return m.id == r.behind && m.committed > common; });
  await_message<fetch_request>();
  s.nodes().cut_power(r.behind);
  up_again(r.behind);
  EXPECT_EQ(s.of(r.behind).last, stale_end);
  expect_all_whole_again(applied);
}

TEST_P(lost_state_test, a_relay_waits_only_once_for_a_learner_whose_disk_hangs) {
  auto& s = play_with_learners(1, 3);
  const roles r{leader_, node_id(2), node_id(3)};
  const node_id other_bridge(4);
  // The cut keeps the learners from fetching the state themselves.
  for (const auto id : {r.bridge, other_bridge}) compact(id), s.net().cut(id, r.behind);
  s.nodes().kill(r.behind);
  write(20, /*bytes=*/30'000);
  compact(r.leader);
  const auto applied = s.applied_at(r.leader);
  // Each bridge needs all entries, since the other one may hang.
  for (const auto id : {r.bridge, other_bridge})
    ASSERT_TRUE(s.run_until([&] { return s.applied_at(id) >= applied; }, 10s));
  ASSERT_TRUE(s.nodes().rot_snapshot(other_bridge));
  up_again(other_bridge);
  lose_both_states(r);
  const auto hangs = await_message<fetch_request>();
  s.nodes().at(hangs).stall_disk(true);
  EXPECT_TRUE(s.run_until([&] { return s.applied_at(r.leader) >= applied; }, 30s));
  s.nodes().at(hangs).stall_disk(false);
  expect_all_whole_again(applied);
}

TEST_P(lost_state_test, a_relay_finds_a_learner_at_an_address_that_the_membership_lacks) {
  const auto r = play_gap_at_learner(/*behind_knows_commit=*/false);
  const auto applied = stage_->applied_at(r.leader);
  lose_both_states(r);
  leave_a_move_uncommitted(r);
  stage_->nodes().move(r.bridge);
  up_again(r.bridge);
  expect_all_whole_again(applied);
}

// The learner runs as an impostor, since only those can have another place in the network.
TEST_P(lost_state_test, a_relay_finds_a_learner_whose_old_address_another_node_has) {
  const auto r = play_gap_at_learner(/*behind_knows_commit=*/false);
  auto& nodes = stage_->nodes();
  const auto applied = stage_->applied_at(r.leader);
  lose_both_states(r);
  leave_a_move_uncommitted(r);
  const auto files = nodes.copy_disk(r.bridge);
  nodes.wipe(r.bridge);
  const auto learner = impostor::start(nodes, {r.bridge, files, elsewhere(r.bridge)});
  const auto other =
      impostor::start(nodes, {r.bridge, std::make_shared<storage::memory_env>(), r.bridge});
  ASSERT_TRUE(learner.ok() && other.ok());
  expect_all_whole_again(applied);
}

TEST_P(lost_state_test, a_snapshot_is_fetched_from_an_address_that_the_membership_lacks) {
  const auto r = play_gap_at_learner(/*behind_knows_commit=*/false);
  const auto applied = stage_->applied_at(r.leader);
  compact(r.bridge);
  stage_->nodes().kill(r.bridge);
  lose_leaders_state(r);
  leave_a_move_uncommitted(r);
  stage_->nodes().move(r.bridge);
  up_again(r.bridge);
  expect_all_whole_again(applied);
}

TEST_P(lost_state_test, the_only_voter_relays_from_two_learners_to_one_that_has_the_state) {
  auto& s = play_with_learners(1, 3);
  const roles r{leader_, node_id(2), node_id(3)};
  const node_id earlier(4);
  compact(earlier);
  s.nodes().kill(r.behind);
  write(20, /*bytes=*/1000);
  compact(r.bridge);
  ASSERT_TRUE(s.nodes().rot_snapshot(earlier));
  write(20, /*bytes=*/1000);
  compact(r.leader);
  const auto applied = s.applied_at(r.leader);
  lose_both_states(r);
  s.run_for(10s);
  EXPECT_NE(s.of(r.leader).state_lost, "") << "one log is not enough";
  up_again(earlier);
  expect_all_whole_again(applied);
}

TEST_P(lost_state_test, the_snapshot_of_a_learner_replaces_those_of_all_voters) {
  auto& s = play_with_learners(3, 1);
  for (const auto id : s.nodes().up()) compact(id);
  const auto applied = s.applied_at(leader_);
  for (const auto id : ids({1, 2, 3})) ASSERT_TRUE(s.nodes().rot_snapshot(id));
  for (const auto id : ids({1, 2, 3})) up_again(id);
  expect_all_whole_again(applied);
}

TEST_P(lost_state_test, a_leader_without_state_removes_no_member) {
  auto& s = play_with_learners(1, 1);
  const node_id learner(2);
  for (const auto id : s.nodes().up()) compact(id);
  const auto applied = s.applied_at(leader_);
  s.nodes().kill(learner);
  damage(leader_);
  EXPECT_EQ(order(change(kind::remove_nodes, {learner.value})), raft_errc::busy);
  up_again(learner);
  expect_all_whole_again(applied);
  EXPECT_EQ(order(change(kind::remove_nodes, {learner.value})), raft_errc::none) << reply_.why;
}

INSTANTIATE_TEST_SUITE_P(bytes, lost_state_test, testing::Range<uint64_t>(1, 9));

}  // namespace
}  // namespace troupe::sim
