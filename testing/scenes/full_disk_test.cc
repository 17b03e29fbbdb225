// Full disks of a leader, of a follower and of all nodes. No acknowledged write is lost, reads go
// on, and writes continue as soon as there is space. Scenario 70.
#include "actors/core/quorum_text.h"
#include "testing/scenes/members_scene.h"

namespace troupe::sim {
namespace {

class full_disk_test : public members_scene {
 protected:
  bool full(node_id id) const { return stage_->nodes().handle_of(id).metrics().disk_full; }
  // Writes until the disks of `ids` are full; returns the answer to the last write.
  raft_errc fill(const std::vector<node_id>& ids) {
    auto& s = *stage_;
    for (const auto id : ids) s.nodes().fill_disk(id);
    raft_errc last = raft_errc::none;
    for (int i = 0; i < 200 && !std::ranges::all_of(ids, [&](auto id) { return full(id); }); ++i) {
      last = s.write(s.leader(), 1s).code;
      // A leader with a full disk first transfers the leadership.
      if (last != raft_errc::none) s.run_for(50ms);
    }
    for (const auto id : ids) EXPECT_TRUE(full(id)) << id;
    return last;
  }
};

TEST_F(full_disk_test, a_leader_without_room_makes_way_for_who_has_some) {
  auto& s = play(3, 3);
  const auto before = leader_;
  fill({before});
  ASSERT_TRUE(s.run_until([&] { return s.leader() && s.leader() != before; }, 1s));
  EXPECT_EQ(s.write(s.leader()).code, raft_errc::none);
  EXPECT_TRUE(s.nodes().is_up(before));
  s.nodes().give_room(before);
  const auto has_all = [&] { return s.applied_at(before) == s.applied_at(s.leader()); };
  EXPECT_TRUE(s.run_until([&] { return has_all() && !full(before); }, 10s));
}

TEST_F(full_disk_test, a_full_leader_with_a_successor_lets_clients_try_again) {
  auto& s = play(3, 3);
  s.nodes().fill_disk(leader_);
  auto code = raft_errc::none;
  for (int i = 0; i < 1000 && code == raft_errc::none && s.leader() == leader_; ++i)
    code = s.write(leader_, 1s, 2000).code;
  EXPECT_EQ(code, raft_errc::busy);
}

TEST_F(full_disk_test, a_follower_without_room_holds_up_nobody_and_catches_up) {
  auto& s = play(3, 3);
  const auto follower = a_follower();
  fill({follower});
  const auto term = s.term_of(leader_);
  for (int i = 0; i < 100; ++i) ASSERT_EQ(s.write(leader_, 50ms).code, raft_errc::none) << i;
  s.run_for(2s);
  EXPECT_EQ(s.term_of(leader_), term);
  EXPECT_EQ(s.leader(), leader_);
  EXPECT_LT(s.applied_at(follower), s.applied_at(leader_));
  s.nodes().give_room(follower);
  const auto has_all = [&] { return s.applied_at(follower) == s.applied_at(leader_); };
  EXPECT_TRUE(s.run_until(has_all, 10s));
}

TEST_F(full_disk_test, a_follower_without_room_restarts_its_log_behind_a_small_snapshot) {
  auto& s = play(3, 3);
  const auto follower = a_follower();
  fill({follower});
  for (const auto id : s.nodes().ids()) s.net().cut(id, follower), s.net().cut(follower, id);
  for (int i = 0; i < 100; ++i) ASSERT_EQ(s.write(leader_, 1s, 500).code, raft_errc::none) << i;
  for (const auto id : s.nodes().ids()) {
    if (id == follower) continue;
    ASSERT_EQ(order(snapshot_now{id}), raft_errc::none) << reply_.why;
    ASSERT_EQ(order(purge_now{id, reply_.at.index}), raft_errc::none) << reply_.why;
  }
  restart(leader_);  // it still has the entries in memory
  ASSERT_TRUE(full(follower));
  s.net().heal();
  s.run_for(10s);
  ASSERT_TRUE(s.nodes().is_up(follower));
  EXPECT_GT(s.of(follower).purged, log_index(100));
}

TEST_F(full_disk_test, a_follower_that_starts_with_a_full_disk_stays_up_and_refuses) {
  auto& s = play(3, 3);
  const auto follower = a_follower();
  s.nodes().kill(follower);
  s.nodes().fill_disk(follower);
  up_again(follower);
  for (int i = 0; i < 200; ++i) ASSERT_EQ(s.write(leader_, 50ms).code, raft_errc::none) << i;
  EXPECT_TRUE(s.nodes().is_up(follower));
  EXPECT_TRUE(full(follower));
  s.nodes().give_room(follower);
  const auto has_all = [&] { return s.applied_at(follower) == s.applied_at(leader_); };
  EXPECT_TRUE(s.run_until(has_all, 10s));
}

TEST_F(full_disk_test, where_nobody_has_room_writes_are_refused_and_reads_answered) {
  auto& s = play(3, 3);
  fill(s.nodes().ids());
  ASSERT_TRUE(s.run_until([&] { return s.leader() != node_id(); }, 5s));
  s.run_for(s.timing().election_timeout_max);  // until it has heard that the others are full
  const auto leader = s.leader();
  const auto term = s.term_of(leader);
  for (int i = 0; i < 50; ++i) {
    EXPECT_EQ(s.write(leader).code, raft_errc::read_only);
    EXPECT_EQ(s.read(leader).code, raft_errc::none);
    s.run_for(100ms);
  }
  EXPECT_EQ(s.leader(), leader);
  EXPECT_EQ(s.term_of(leader), term) << "they do not hand it around";
  for (const auto id : s.nodes().ids()) s.nodes().give_room(id);
  EXPECT_TRUE(s.write_somewhere(10s));
}

TEST_F(full_disk_test, what_is_due_happens_though_nobody_has_room) {
  auto o = present(3, 3);
  o.remind_after_ms = 20'000;
  auto& s = *(stage_ = std::make_unique<stage>(o));
  s.await_leader();
  fill(s.nodes().ids());
  s.run_for(5s);
  ASSERT_TRUE(s.nodes().machine_of(s.leader()).due());
  s.run_for(20s);
  EXPECT_EQ(s.write(s.leader()).code, raft_errc::read_only);
  EXPECT_FALSE(s.nodes().machine_of(s.leader()).due());
}

TEST_F(full_disk_test, who_has_no_room_still_votes) {
  auto& s = play(3, 3);
  const auto voter = a_follower();
  fill({voter});
  s.nodes().kill(leader_);
  EXPECT_TRUE(s.run_until([&] { return s.leader() && s.leader() != voter; }, 5s));
}

// Nodes with disks for a few segments, and the usual policy, which asks for no snapshot so early.
class small_disk_test : public full_disk_test {
 protected:
  stage& play_on(byte_count disk, byte_count segment = KiB(8), size_t state_size = 0) {
    auto o = present(3, 3);
    o.segment_size = segment;
    o.padding = 3000;
    o.compaction = {};
    o.state_size = state_size;
    stage_ = std::make_unique<stage>(o);
    for (const auto id : stage_->nodes().ids()) stage_->nodes().limit_disk(id, disk);
    leader_ = stage_->await_leader();
    return *stage_;
  }
};

TEST_F(small_disk_test, a_log_that_would_fill_the_disk_makes_way_for_a_snapshot) {
  auto& s = play_on(KiB(96));
  for (int i = 0; i < 400; ++i) {
    ASSERT_EQ(s.write(leader_, 1s, 500).code, raft_errc::none) << i;
    ASSERT_FALSE(full(leader_)) << i;
  }
}

TEST_F(small_disk_test, a_full_disk_gets_room_from_its_own_log) {
  auto& s = play_on(KiB(128));
  for (int i = 0; i < 30; ++i) ASSERT_EQ(s.write(leader_, 1s, 500).code, raft_errc::none);
  EXPECT_FALSE(s.of(leader_).snapshot);
  for (const auto id : s.nodes().ids()) s.nodes().fill_disk(id);
  for (int i = 0; i < 100; ++i)
    ASSERT_TRUE(s.write_somewhere(10s)) << i << ": the other files stay, and the log gives way";
}

// The state stays larger than what the log can lend, so no snapshot makes room.
class outgrown_disk_test : public small_disk_test {
 protected:
  void fill_with_state(const std::vector<node_id>& ids) {
    auto& s = *stage_;
    for (const auto id : ids) s.nodes().fill_disk(id);
    for (int i = 0; i < 100 && s.write(s.leader(), 1s, 20'000).code == raft_errc::none;) ++i;
    s.run_for(3s);
    ASSERT_EQ(s.write(s.await_leader()).code, raft_errc::read_only);
  }
  raft_errc free_space(size_t bytes) {
    const auto answer = stage_->begin_write(stage_->leader(), bytes, 1, /*frees_space=*/true);
    stage_->run_until([&] { return answer->has_value(); }, 5s);
    return answer->value_or(outcome{{}, raft_errc::outcome_unknown, {}, {}, {}}).code;
  }
};

TEST_F(outgrown_disk_test, commands_that_free_space_go_into_the_reserve_and_the_shortest_longest) {
  auto& s = play_on(MiB(16), MiB(1), 2 << 20);
  fill_with_state(s.nodes().ids());
  int taken = 0;
  while (taken < 2000 && free_space(1000) == raft_errc::none) ++taken;
  EXPECT_GT(taken, 0);
  EXPECT_EQ(free_space(1000), raft_errc::read_only);
  EXPECT_EQ(free_space(16), raft_errc::none);
  EXPECT_EQ(s.nodes().up(), s.nodes().ids());
}

TEST_F(outgrown_disk_test, a_leader_whose_followers_are_full_takes_only_commands_that_free_space) {
  auto& s = play_on(MiB(16), MiB(1), 2 << 20);
  auto followers = s.nodes().ids();
  std::erase(followers, leader_);
  fill_with_state(followers);
  EXPECT_EQ(s.read(s.leader()).code, raft_errc::none);
  EXPECT_EQ(free_space(16), raft_errc::none);
  for (const auto id : followers) s.nodes().give_room(id);
  EXPECT_TRUE(s.write_somewhere(10s));
}

// One vote elects, so each start of the second node adds an entry to its log that nobody commits.
// The first one's log can take the place of these entries.
TEST(full_disk_of_elections_test, it_is_left_to_others_to_lead) {
  auto o = present(2, 2);
  o.quorum = *core::parse_quorum("read 1 write 2 of (1,2)");
  o.segment_size = KiB(8);
  stage s(o);
  auto& nodes = s.nodes();
  const auto up_again = [&] {
    for (const auto id : nodes.down()) nodes.start(id);
    return nodes.down().empty();
  };
  const node_id full(2);
  ASSERT_TRUE(s.write_somewhere(10s));
  s.run_for(100ms);  // until both data directories are registered
  s.net().cut(node_id(1), full);
  s.net().cut(full, node_id(1));
  nodes.fill_disk(full);
  for (int starts = 0; starts < 200; ++starts) {
    if (nodes.is_up(full)) nodes.kill(full), nodes.fill_disk(full);
    ASSERT_TRUE(s.run_until(up_again, 1s));
    s.run_for(5ms);
  }
  s.net().heal();
  const auto serves = [&] { return up_again() && s.write_somewhere(100ms); };
  EXPECT_TRUE(s.run_until(serves, 20s));
  EXPECT_EQ(s.broken(), "");
}

// The other files leave too little for a snapshot.
TEST_F(small_disk_test, a_snapshot_takes_the_space_that_the_log_has_allocated) {
  auto& s = play_on(no_bound, KiB(32), /*state_size=*/8000);
  for (int i = 0; i < 200; ++i) ASSERT_EQ(s.write(leader_, 1s, 500).code, raft_errc::none);
  EXPECT_FALSE(s.of(leader_).snapshot);
  for (const auto id : s.nodes().ids()) s.nodes().fill_disk(id);
  for (int i = 0; i < 2000; ++i) ASSERT_TRUE(s.write_somewhere(10s)) << i;
}

TEST_F(full_disk_test, a_member_is_removed_without_room) {
  auto& s = play(3, 3);
  fill(s.nodes().ids());
  s.run_for(1s);  // a transfer of the leadership may be under way
  leader_ = s.await_leader();
  EXPECT_EQ(order(change(kind::remove_nodes, {a_follower().value})), raft_errc::none) << reply_.why;
}

}  // namespace
}  // namespace troupe::sim
