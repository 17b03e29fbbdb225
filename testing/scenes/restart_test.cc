// What a node knows after a restart, and how a leader treats followers that are gone or behind.
#include "testing/scenes/members_scene.h"

namespace troupe::sim {
namespace {

class restart_test : public members_scene {
 protected:
  void write_many(int count, size_t bytes = 16) {
    for (int i = 0; i < count; ++i)
      ASSERT_EQ(stage_->write(stage_->await_leader(), 5s, bytes).code, raft_errc::none);
    stage_->run_for(500ms);
  }
  void kill_all() {
    for (const auto id : stage_->nodes().up()) stage_->nodes().kill(id);
  }
  bool catches_up(node_id id) {
    auto& s = *stage_;
    return s.run_until([&] { return s.leader() && s.applied_at(id) == s.applied_at(s.leader()); },
                       20s);
  }
};

TEST_F(restart_test, a_node_without_a_quorum_applies_again_what_it_had_applied) {
  auto& s = play(3, 3);
  write_many(20);
  const auto applied = s.applied_at(leader_);
  const auto last = s.of(leader_).committed;
  for (const auto id : s.nodes().ids()) {
    kill_all();
    up_again(id);
    EXPECT_EQ(s.read(id, read_mode::stale).index, last);
    EXPECT_EQ(s.applied_at(id), applied) << id;
    EXPECT_EQ(s.of(id).committed, last);
    EXPECT_NE(s.read(id).code, raft_errc::none);
  }
}

TEST_F(restart_test, a_node_has_recovered_only_when_a_leader_has_confirmed_its_log) {
  auto& s = play(3, 3);
  const auto follower = a_follower();
  s.run_for(1s);
  s.net().cut(leader_, follower);
  restart(follower);
  const auto has_recovered = [&] { return s.nodes().handle_of(follower).metrics().recovered(); };
  EXPECT_FALSE(s.run_until(has_recovered, 5s));
  s.net().heal();
  EXPECT_TRUE(s.run_until(has_recovered, 5s));
}

TEST_F(restart_test, it_does_not_apply_what_was_never_committed) {
  auto& s = play(3, 3);
  write_many(3);
  const auto applied = s.applied_at(leader_);
  const auto before = s.of(leader_).last;
  for (const auto id : s.nodes().ids())
    if (id != leader_) s.nodes().kill(id);
  s.begin_write(leader_);
  s.run_for(1s);
  restart(leader_);
  s.run_for(1s);
  EXPECT_GT(s.of(leader_).last, before);
  EXPECT_EQ(s.applied_at(leader_), applied);
}

TEST_F(restart_test, a_learner_comes_back_as_a_learner_and_never_campaigns) {
  auto& s = play(4, 3);
  const node_id learner(4);
  ASSERT_EQ(order(change(kind::add_nodes, {4})), raft_errc::none);
  write_many(5);
  const auto term = s.term_of(learner), applied = s.applied_at(learner);
  kill_all();
  up_again(learner);
  s.run_for(10s);
  EXPECT_EQ(s.of(learner).members.learners(), ids({4}));
  EXPECT_EQ(s.term_of(learner), term);
  EXPECT_EQ(s.applied_at(learner), applied);
  for (const auto id : ids({1, 2, 3})) up_again(id);
  write_many(1);
  EXPECT_TRUE(catches_up(learner));
}

TEST_F(restart_test, a_leader_that_was_removed_does_not_lead_again) {
  auto& s = play(3, 3);
  const auto removed = leader_;
  ASSERT_EQ(order(change(kind::remove_voters, {removed.value})), raft_errc::none);
  s.nodes().kill(removed);
  const auto successor = s.await_leader();
  const auto term = s.term_of(successor);
  up_again(removed);
  EXPECT_FALSE(s.run_until([&] { return s.nodes().leading() != std::vector{successor}; }, 10s));
  EXPECT_FALSE(s.of(removed).members.is_voter(removed));
  EXPECT_EQ(s.term_of(successor), term);
  EXPECT_EQ(s.write(successor).code, raft_errc::none);
}

TEST_F(restart_test, a_dead_follower_gets_few_requests_however_much_is_written) {
  auto& s = play(3, 3);
  const auto dead = a_follower();
  s.nodes().kill(dead);
  write_many(10);
  s.run_for(5s);
  int64_t requests = 0;
  s.net().watch([&](node_id from, node_id to, const caf::message& /*m*/) {
    requests += from == leader_ && to == dead ? 1 : 0;
  });
  const auto begin = s.now();
  for (int burst = 0; burst < 10; ++burst) write_many(100);
  s.net().watch(nullptr);
  const auto heartbeats = (s.now() - begin) / s.timing().heartbeat_interval;
  EXPECT_GT(requests, 0);
  EXPECT_LE(requests, 2 * heartbeats);
  up_again(dead);
  EXPECT_TRUE(catches_up(dead));
}

TEST_F(restart_test, a_leader_that_cannot_read_its_log_exits_and_another_feeds_the_follower) {
  auto& s = play(5, 5);
  const auto behind = a_follower();
  s.nodes().kill(behind);
  write_many(20, 200'000);  // more than the log's cache
  // A new leader has no batches at hand.
  const auto successor = a_follower();
  ASSERT_EQ(order(transfer{successor}), raft_errc::none);
  ASSERT_TRUE(s.run_until([&] { return s.leader() == successor; }, 5s));
  leader_ = successor;
  const auto failing = s.nodes().handle_of(leader_).board();
  s.nodes().at(leader_).files().set_read_fault([](std::string_view call, const std::string& path) {
    const bool fails = call == "read" && path.ends_with(".segment");
    return fails ? absl::UnavailableError("input/output error") : absl::OkStatus();
  });
  up_again(behind);
  ASSERT_TRUE(s.run_until([&] { return failing->ended(); }, 10s));
  EXPECT_EQ(failing->why_ended(), raft_errc::storage_failed);
  EXPECT_TRUE(catches_up(behind));
  EXPECT_TRUE(s.write_somewhere(5s));
}

// The log has uncommitted entries of two terms in several segments. An abort would also end the
// other groups of a host, and the program that embeds the node.
TEST_F(restart_test, a_node_whose_disk_fails_halfway_through_a_truncation_exits_without_an_abort) {
  auto& s = play(3, 3);
  const auto victim = leader_;
  const auto others_campaign = [&](bool on) {
    for (const auto id : s.nodes().ids())
      if (id != victim) elections(id, on);
  };
  others_campaign(false);
  s.mute(victim);
  for (int i = 0; i < 3; ++i) s.write(victim, 10ms, 10'000);
  restart(victim);
  s.net().heal();
  ASSERT_TRUE(s.run_until([&] { return s.nodes().leadership_of(victim) != nullptr; }, 5s));
  s.mute(victim);
  s.deafen(victim);
  others_campaign(true);
  s.run_for(3s);
  ASSERT_EQ(s.write(s.await_leader()).code, raft_errc::none);

  const auto failing = s.nodes().handle_of(victim).board();
  s.nodes().at(victim).files().set_fault([](std::string_view call, const std::string&) {
    return call == "remove" ? absl::UnavailableError("input/output error") : absl::OkStatus();
  });
  s.net().heal();
  const auto follows = [&] { return s.nodes().voter_of(victim).saved().leader.node != victim; };
  ASSERT_TRUE(s.run_until(follows, 5s));
  // Its machine gets ahead of its log, so there is a commit index to save at the exit.
  s.nodes().stall_disk(victim, true);
  ASSERT_TRUE(catches_up(victim));
  s.nodes().stall_disk(victim, false);
  ASSERT_TRUE(s.run_until([&] { return failing->ended(); }, 10s));
  EXPECT_EQ(failing->why_ended(), raft_errc::storage_failed);
  s.run_for(100ms);
  restart(victim);
  EXPECT_TRUE(catches_up(victim));
}

}  // namespace
}  // namespace troupe::sim
