// Data directories that operators copy, roll back, lose or restore. A copy and its original never
// both act as one member, and only a node's own cluster can stop it.
#include "testing/scenes/members_scene.h"
#include "testing/simulator/cluster/earlier_cluster.h"
#include "testing/simulator/cluster/impostor.h"

namespace troupe::sim {
namespace {

using volume = std::shared_ptr<storage::memory_env>;

class copies_test : public members_scene {
 protected:
  volume copy_of(node_id id) {
    stage_->run_for(100ms);
    return stage_->nodes().copy_disk(id);
  }
  impostor& launch(const impostor::options& o) {
    auto started = impostor::start(stage_->nodes(), o);
    EXPECT_TRUE(started.ok()) << started.status();
    return *impostors_.emplace_back(*std::move(started));
  }
  impostor& launch_elsewhere(node_id id, volume files, core::membership genesis = {}) {
    return launch({id, std::move(files), elsewhere(id), std::move(genesis)});
  }
  // The member's own directory is lost.
  impostor& launch_in_place(node_id id, volume files, core::membership genesis = {}) {
    stage_->nodes().wipe(id);
    return launch({id, std::move(files), id, std::move(genesis)});
  }
  // Three nodes at the addresses of their copies.
  static core::membership staging() {
    std::map<node_id, std::string> addresses;
    for (const auto id : ids({1, 2, 3})) addresses[id] = address_of(elsewhere(id));
    return core::membership::of_majority(addresses);
  }
  void restart_and_register(node_id id) {
    const auto before = members().directory_of(id).acknowledged;
    restart(id);
    const auto registered = [&] {
      return std::ranges::all_of(stage_->nodes().up(), [&](node_id at) {
        return before < stage_->nodes().members_at(at).directory_of(id).acknowledged;
      });
    };
    ASSERT_TRUE(stage_->run_until(registered, 10s));
    stage_->run_for(100ms);
    leader_ = stage_->await_leader();
  }
  void expect_refusal(const impostor& i, const std::string& words) {
    EXPECT_TRUE(stage_->run_until([&] { return !i.failure().empty(); }, 5s));
    for (const auto& part : {std::string("refused for good"), std::string("ctl recover"), words})
      EXPECT_NE(i.failure().find(part), std::string::npos) << part << " in: " << i.failure();
  }
  void expect_original_addresses() {
    EXPECT_TRUE(stage_->write_somewhere(10s));
    const auto now = members();
    for (const auto& [id, member] : now.nodes()) EXPECT_EQ(member.address, address_of(id));
  }
  raft_errc write_at(impostor& i) {
    auto answer = i.handle().write(encode_command(uint64_t{1} << 31, 0), {.deadline = 2s});
    stage_->run_until([&] { return answer.wait_for(0s) == std::future_status::ready; }, 3s);
    return answer.wait_for(0s) == std::future_status::ready ? answer.get().code
                                                            : raft_errc::outcome_unknown;
  }
  // Node 1 bootstraps the cluster alone, and the others join. Another node leads, if one may.
  stage& grow(kind how, std::initializer_list<uint64_t> others) {
    auto& s = play(1 + others.size(), 1);
    EXPECT_EQ(order(change(how, others)), raft_errc::none) << reply_.why;
    s.run_for(1s);
    return s;
  }
  impostor& found_again() {
    return launch_in_place(node_id(1), std::make_shared<storage::memory_env>(), members_of(1));
  }
  void TearDown() override {
    impostors_.clear();
    members_scene::TearDown();
  }

  std::vector<std::unique_ptr<impostor>> impostors_;
};

// -- copies at other addresses --------------------------------------------------------------------

TEST_F(copies_test, a_clone_that_finds_its_original_running_is_refused_for_good) {
  auto& s = play(3, 3);
  const auto id = a_follower();
  const auto files = copy_of(id);
  expect_refusal(launch_elsewhere(id, files), "runs at " + address_of(id));
  impostors_.clear();
  s.nodes().kill(id);
  s.run_for(1s);
  const auto again = impostor::start(s.nodes(), {id, files, elsewhere(id), {}});
  EXPECT_TRUE(absl::IsFailedPrecondition(again.status())) << again.status();
  expect_original_addresses();
}

// It would elect itself at once, and the learners would follow it.
TEST_F(copies_test, a_clone_of_the_only_voter_does_not_lead) {
  auto& s = grow(kind::add_nodes, {2, 3});
  const auto vote = s.nodes().voter_of(node_id(2)).saved();
  expect_refusal(launch_elsewhere(leader_, copy_of(leader_)), "runs at n1");
  EXPECT_EQ(s.nodes().voter_of(node_id(2)).saved(), vote);
}

TEST_F(copies_test, a_clone_from_before_a_restart_is_refused_by_any_leader_while_its_node_is_down) {
  auto& s = play(3, 3);
  const auto id = a_follower();
  const auto files = copy_of(id);
  restart_and_register(id);
  s.nodes().kill(id);
  restart(leader_);
  ASSERT_TRUE(s.await_leader());
  expect_refusal(launch_elsewhere(id, files), "has written entry");
  up_again(id);
  expect_original_addresses();
}

TEST_F(copies_test, a_clone_that_lacks_what_its_node_acknowledged_is_refused_while_that_is_down) {
  auto& s = play(3, 3);
  const auto id = a_follower();
  const auto files = copy_of(id);
  ASSERT_EQ(s.write(leader_).code, raft_errc::none);
  s.run_for(1s);
  s.nodes().kill(id);
  expect_refusal(launch_elsewhere(id, files), "at " + address_of(id) + " has written entry");
  expect_original_addresses();
}

TEST_F(copies_test, the_directory_that_a_move_leaves_behind_is_refused) {
  auto& s = play(3, 3);
  const auto id = a_follower();
  s.nodes().kill(id);
  const auto left_behind = copy_of(id);
  s.nodes().move(id);
  up_again(id);
  const auto moved = [&] { return bool(members().directory_of(id).acknowledged); };
  ASSERT_TRUE(s.run_until(moved, 10s));
  expect_refusal(launch_elsewhere(id, left_behind), "has written entry");
  EXPECT_EQ(members().nodes().at(id).address, s.nodes().address(id));
}

// Nothing tells this copy from a move, except that its flags name another cluster's addresses.
TEST_F(copies_test, a_copy_for_staging_does_not_take_the_place_of_its_stopped_node) {
  auto& s = play(3, 3);
  const auto id = a_follower();
  s.nodes().kill(id);
  auto& copy = launch_elsewhere(id, copy_of(id), staging());
  s.run_for(10s);
  EXPECT_EQ(write_at(copy), raft_errc::not_leader);
  expect_original_addresses();
  up_again(id);
  expect_refusal(copy, "runs at");
}

TEST_F(copies_test, copies_for_staging_that_start_first_never_meet_the_original_cluster) {
  auto& s = play(3, 3);
  s.run_for(100ms);
  for (const auto id : ids({1, 2, 3})) s.nodes().kill(id);
  up_again(node_id(1));
  auto& second = launch_elsewhere(node_id(2), copy_of(node_id(2)), staging());
  launch_elsewhere(node_id(3), copy_of(node_id(3)), staging());
  s.run_for(5s);
  EXPECT_EQ(write_at(second), raft_errc::none);
  for (const auto id : ids({2, 3})) up_again(id);
  expect_original_addresses();
  s.run_for(1s);
  EXPECT_EQ(s.applied_at(node_id(1)), 2u) << "the two writes at the originals";
}

TEST_F(copies_test, copies_for_staging_never_meet_a_member_that_they_do_not_list) {
  auto& s = play(5, 5);
  s.run_for(100ms);
  for (const auto id : ids({1, 2, 3, 4, 5})) s.nodes().kill(id);
  for (const auto id : ids({4, 5})) up_again(id);
  for (const auto id : ids({1, 2, 3})) launch_elsewhere(id, copy_of(id), staging());
  s.run_for(5s);
  EXPECT_EQ(write_at(*impostors_.front()), raft_errc::none);
  s.run_for(5s);
  for (const auto id : ids({4, 5})) EXPECT_EQ(s.applied_at(id), 1u) << "only the write from before";
  for (const auto id : ids({1, 2, 3})) up_again(id);
  expect_original_addresses();
}

// -- rollbacks ------------------------------------------------------------------------------------

TEST_F(copies_test, a_directory_that_was_rolled_back_over_a_restart_is_refused_and_can_rejoin) {
  auto& s = play(3, 3);
  const auto id = a_follower();
  const auto files = copy_of(id);
  restart_and_register(id);
  expect_refusal(launch_in_place(id, files), "rolled back");
  impostors_.clear();
  ASSERT_EQ(order(change(kind::remove_nodes, {id.value})), raft_errc::none) << reply_.why;
  up_again(id);
  ASSERT_EQ(order(change(kind::add_voters, {id.value})), raft_errc::none) << reply_.why;
  EXPECT_TRUE(s.run_until([&] { return s.applied_at(id) == s.applied_at(leader_); }, 5s));
}

// Only the leader and the lost directory had the last write.
TEST_F(copies_test, a_directory_that_was_rolled_back_elects_nobody_who_lacks_a_write) {
  auto& s = play(3, 3);
  const auto id = a_follower();
  const auto files = copy_of(id);
  restart_and_register(id);
  const node_id lagging(6 - id.value - leader_.value);
  s.nodes().kill(lagging);
  ASSERT_EQ(s.write(leader_).code, raft_errc::none);
  s.nodes().kill(leader_);
  launch_in_place(id, files);
  up_again(lagging);
  EXPECT_FALSE(s.await_leader(5s));
  up_again(leader_);
  EXPECT_TRUE(s.write_somewhere(10s));
}

TEST_F(copies_test, the_start_of_a_node_that_then_leads_is_registered_too) {
  auto& s = play(3, 3);
  s.run_for(100ms);
  for (const auto id : ids({1, 2, 3})) s.nodes().kill(id);
  for (const auto id : ids({1, 2, 3})) up_again(id);
  s.run_for(5s);
  const auto now = s.of(s.await_leader());
  for (const auto id : ids({1, 2, 3})) EXPECT_TRUE(now.members.directory_of(id).acknowledged) << id;
  s.run_for(1min);
  EXPECT_EQ(s.of(s.await_leader()).last, now.last) << "an idle cluster writes nothing more";
}

// -- founders -------------------------------------------------------------------------------------

TEST_F(copies_test, a_wiped_founder_stops_when_the_leader_of_its_cluster_reaches_it) {
  auto& s = grow(kind::add_voters, {2, 3});
  ASSERT_EQ(order(transfer{node_id(2)}), raft_errc::none) << reply_.why;
  expect_refusal(found_again(), "founder of a cluster that still exists");
  EXPECT_TRUE(s.write_somewhere(5s));
}

TEST_F(copies_test, a_wiped_founder_stops_although_its_cluster_cannot_elect_a_leader) {
  grow(kind::add_voters, {2});
  expect_refusal(found_again(), "founder");
}

TEST_F(copies_test, a_wiped_founder_stops_although_only_a_learner_is_left) {
  grow(kind::add_nodes, {2});
  expect_refusal(found_again(), "founder");
}

TEST_F(copies_test, a_wiped_founder_stops_although_it_restarted_before_it_was_reached) {
  auto& s = grow(kind::add_voters, {2, 3});
  for (const auto id : ids({2, 3})) s.nodes().kill(id);
  const auto files = std::make_shared<storage::memory_env>();
  launch_in_place(node_id(1), files, members_of(1));
  s.run_for(1s);
  impostors_.clear();
  s.run_for(1s);
  auto& again = launch({node_id(1), files, node_id(1), members_of(1)});
  up_again(node_id(2));
  expect_refusal(again, "founder");
}

TEST_F(copies_test, a_wiped_founder_stops_although_it_has_moved) {
  auto& s = grow(kind::add_voters, {2, 3});
  const node_id id(1);
  s.nodes().kill(id);
  s.nodes().move(id);
  up_again(id);
  s.run_for(10s);
  const auto there = core::membership::of_majority({{id, s.nodes().address(id)}});
  ASSERT_EQ(s.nodes().members_at(node_id(2)).nodes().at(id).address, s.nodes().address(id));
  expect_refusal(launch_in_place(id, std::make_shared<storage::memory_env>(), there), "founder");
}

TEST_F(copies_test, a_founder_that_was_rolled_back_to_when_it_was_alone_stops) {
  auto& s = play(3, 1);
  const node_id id(1);
  const auto files = copy_of(id);
  ASSERT_EQ(order(change(kind::add_voters, {2, 3})), raft_errc::none) << reply_.why;
  s.run_for(1s);
  for (const auto other : ids({2, 3})) s.nodes().kill(other);
  auto& alone = launch_in_place(id, files);
  s.run_for(1s);
  for (int i = 0; i < 20; ++i) ASSERT_EQ(write_at(alone), raft_errc::none);
  up_again(node_id(2));
  expect_refusal(alone, "had other members");
}

// The follower still takes node 1 for the leader.
// On a host, a replica that believes it sleeps, and never campaigns again.
TEST_F(copies_test, no_member_believes_a_wiped_founder_that_it_was_removed) {
  auto& s = grow(kind::add_voters, {2, 3});
  for (const auto id : ids({2, 3})) s.nodes().kill(id);
  found_again();
  s.run_for(1s);
  up_again(node_id(2));
  const auto believes = [&] {
    return s.nodes().handle_of(node_id(2)).metrics().role == node_role::outsider;
  };
  EXPECT_FALSE(s.run_until(believes, 5s));
}

TEST_F(copies_test, a_write_is_not_forwarded_to_a_wiped_founder) {
  auto& s = grow(kind::add_voters, {2, 3});
  auto& founder = found_again();
  s.run_for(20ms);
  ASSERT_EQ(founder.handle().current_leader(), node_id(1));
  ASSERT_EQ(s.of(node_id(2)).leader, node_id(1));
  EXPECT_EQ(s.write(node_id(2)).code, raft_errc::not_leader);
  EXPECT_EQ(s.read(node_id(2)).code, raft_errc::not_leader);
  EXPECT_EQ(s.read(node_id(2), read_mode::follower).code, raft_errc::not_leader);
  EXPECT_EQ(founder.applied(), log_index());
}

// -- other clusters at a member's address ---------------------------------------------------------

TEST_F(copies_test, a_new_cluster_at_the_address_of_a_member_that_is_no_founder_runs_on) {
  auto& s = play(3, 3);
  auto& unrelated = found_again();
  s.run_for(10s);
  EXPECT_EQ(write_at(unrelated), raft_errc::none) << unrelated.failure();
  EXPECT_TRUE(s.write_somewhere(5s));
}

TEST_F(copies_test, a_node_that_missed_the_removal_of_the_founder_stops_no_new_cluster) {
  for (const auto how : {kind::add_voters, kind::add_nodes}) {
    auto& s = play(3, 1);
    ASSERT_EQ(order(change(kind::add_voters, {2})), raft_errc::none) << reply_.why;
    ASSERT_EQ(order(change(how, {3})), raft_errc::none) << reply_.why;
    s.run_for(1s);
    s.nodes().kill(node_id(3));
    ASSERT_EQ(order(change(kind::remove_nodes, {3})), raft_errc::none) << reply_.why;
    ASSERT_EQ(order(change(kind::remove_nodes, {1})), raft_errc::none) << reply_.why;
    s.run_for(1s);
    auto& unrelated = found_again();
    s.run_for(1s);
    up_again(node_id(3));
    s.run_for(20s);
    EXPECT_EQ(write_at(unrelated), raft_errc::none) << unrelated.failure();
    impostors_.clear();
  }
}

TEST_F(copies_test, a_cluster_that_had_the_founders_address_before_runs_on) {
  auto an_hour_ago = present(1, 1);
  an_hour_ago.clock_errors_ms[node_id(1)] = -3'600'000;
  stage_ = std::make_unique<stage>(an_hour_ago);
  const auto older = std::make_shared<storage::memory_env>();
  launch_in_place(node_id(1), older, members_of(1));
  stage_->run_for(1s);
  impostors_.clear();
  auto& s = grow(kind::add_voters, {2, 3});
  auto& unrelated = launch_in_place(node_id(1), older, members_of(1));
  s.run_for(10s);
  EXPECT_EQ(write_at(unrelated), raft_errc::none) << unrelated.failure();
}

TEST_F(copies_test, a_refused_copy_becomes_a_separate_cluster_that_nothing_stops) {
  auto& s = grow(kind::add_voters, {2, 3});
  const node_id id(1);
  const auto files = copy_of(id);
  expect_refusal(launch_elsewhere(id, files), "runs at");
  impostors_.clear();
  s.run_for(1s);
  ASSERT_TRUE(recover(s.nodes(), id, *files, address_of(id)).ok());
  auto& separate = launch_in_place(id, files);
  s.run_for(10s);
  EXPECT_EQ(write_at(separate), raft_errc::none) << separate.failure();
  EXPECT_TRUE(s.write_somewhere(5s));
}

// -- an earlier cluster at the same addresses -----------------------------------------------------

TEST_F(copies_test,
       the_directory_of_an_earlier_cluster_stays_refused_when_its_node_is_added_again) {
  auto& s = play(3, 3);
  const auto id = a_follower();
  const auto files = copy_of(id);
  ASSERT_EQ(make_earlier_directory(s.nodes(), id, *files), absl::OkStatus());
  auto& earlier = launch_in_place(id, files);
  ASSERT_EQ(order(change(kind::remove_voters, {id.value})), raft_errc::none) << reply_.why;
  const auto term = s.term_of(leader_);
  ASSERT_EQ(order(change(kind::add_nodes, {id.value})), raft_errc::none) << reply_.why;
  s.run_for(2s);
  ASSERT_EQ(earlier.handle().metrics().cluster, s.nodes().voter_of(leader_).cluster());
  const auto peers = s.of(leader_).replication;
  EXPECT_EQ(std::ranges::find(peers, id, &status::peer::id)->state, "refuses");
  EXPECT_EQ(s.term_of(leader_), term);
  EXPECT_EQ(earlier.failure(), "");
}

TEST_F(copies_test, the_backup_of_an_earlier_cluster_changes_no_member) {
  auto& s = play(3, 3);
  s.run_for(1s);
  for (const bool stream_has_founding : {true, false}) {
    install_earlier_backup(s.nodes(), a_follower(), stream_has_founding);
    s.run_for(1s);
    EXPECT_EQ(s.of(a_follower()).snapshot, log_index());
  }
}

TEST_F(copies_test, a_node_repairs_its_log_only_from_its_own_founding) {
  auto& s = play(3, 3);
  s.run_for(1s);
  const auto& voter = s.nodes().voter_of(a_follower());
  const auto batches_for = [&](core::founding_id founding) {
    const fetch_request all{voter.cluster(), {{}, {voter.log().last()}}, {}, founding};
    const auto reply = s.ask<fetch_request, fetch_reply>(leader_, all, 1s);
    s.run_for(2s);
    return reply->value().batches.size();
  };
  EXPECT_GT(batches_for(voter.founding()), 0u);
  EXPECT_EQ(batches_for(voter.founding().next()), 0u);
}

}  // namespace
}  // namespace troupe::sim
