// Nodes that come back at another address, as containers do.
#include "testing/scenes/members_scene.h"
#include "testing/simulator/cluster/impostor.h"

namespace troupe::sim {
namespace {

class new_address_test : public members_scene {
 protected:
  std::string known_address(node_id id) { return members().nodes().at(id).address; }
  void come_back_elsewhere(node_id id) {
    stage_->nodes().kill(id);
    stage_->nodes().move(id);
    up_again(id);
  }
  bool has_all(node_id id) { return stage_->applied_at(id) == stage_->applied_at(leader_); }
  // All nodes but this one come back at other addresses at once.
  void expect_others_found(node_id stays) {
    auto& s = *stage_;
    for (const auto id : s.nodes().ids())
      if (id != stays) {
        s.nodes().kill(id);
        s.nodes().move(id);
      }
    s.net().heal();
    for (const auto id : s.nodes().down()) up_again(id);
    EXPECT_TRUE(s.write_somewhere(10s));
    const auto found = [&](node_id id) { return known_address(id) == s.nodes().address(id); };
    EXPECT_TRUE(s.run_until([&] { return std::ranges::all_of(s.nodes().ids(), found); }, 20s));
    leader_ = s.leader();
    EXPECT_TRUE(s.run_until(
        [&] { return std::ranges::all_of(s.nodes().ids(), [&](auto id) { return has_all(id); }); },
        10s));
  }
  // Returns a follower that never campaigns, and is down.
  node_id play_without_barred_voter() {
    play(3, 3).run_for(1s);
    const auto barred = a_follower();
    auto bar = change(kind::set_never_campaigns, {barred.value});
    bar.changes[0].nodes[barred].never_campaigns = true;
    EXPECT_EQ(order(bar), raft_errc::none) << reply_.why;
    stage_->run_for(1s);
    stage_->nodes().kill(barred);
    return barred;
  }
  void misplace(node_id id, const std::string& address) {
    auto wrong = change(kind::set_nodes, {id.value});
    wrong.changes[0].nodes[id].address = address;
    ASSERT_EQ(order(wrong), raft_errc::none) << reply_.why;
  }
  void expect_majority_with(node_id moved) {
    ASSERT_TRUE(stage_->write_somewhere(10s));
    EXPECT_EQ(known_address(moved), stage_->nodes().address(moved));
  }
};

TEST_F(new_address_test, a_follower_tells_the_leader_that_does_not_find_it) {
  auto& s = play(3, 3);
  const auto moved = a_follower();
  come_back_elsewhere(moved);
  EXPECT_EQ(s.write(leader_).code, raft_errc::none);
  EXPECT_TRUE(s.run_until([&] { return has_all(moved); }, 10s));
  EXPECT_EQ(known_address(moved), s.nodes().address(moved));
  EXPECT_EQ(s.leader(), leader_);
}

TEST_F(new_address_test, a_learner_does_the_same) {
  auto& s = play(3, 2);
  ASSERT_EQ(order(change(kind::add_nodes, {3})), raft_errc::none) << reply_.why;
  ASSERT_TRUE(s.run_until([&] { return has_all(node_id(3)); }, 10s));
  s.run_for(10ms);  // until the membership is on its disk, too
  come_back_elsewhere(node_id(3));
  EXPECT_EQ(s.write(leader_).code, raft_errc::none);
  EXPECT_TRUE(s.run_until([&] { return has_all(node_id(3)); }, 10s));
}

TEST_F(new_address_test, all_nodes_move_one_after_another) {
  auto& s = play(3, 3);
  for (const auto id : s.nodes().ids()) {
    come_back_elsewhere(id);
    const auto found = [&] {
      return s.leader() && s.of(s.leader()).members.nodes().at(id).address == s.nodes().address(id);
    };
    ASSERT_TRUE(s.run_until(found, 20s)) << id;
    ASSERT_TRUE(s.write_somewhere(10s)) << id;
  }
}

// They find the third, which finds nobody.
TEST_F(new_address_test, two_of_three_move_at_once) {
  play(3, 3);
  expect_others_found(a_follower());
}

// Only the one that stays can win an election.
TEST_F(new_address_test, two_of_three_move_at_once_and_lack_entries) {
  auto& s = play(3, 3);
  for (const auto id : s.nodes().ids()) s.net().cut(leader_, id);
  const auto answer = s.begin_write(leader_);
  s.run_for(20ms);
  expect_others_found(leader_);
}

TEST_F(new_address_test, a_moved_voter_that_never_campaigns_completes_a_majority) {
  const auto moved = play_without_barred_voter();
  stage_->nodes().kill(leader_);
  stage_->nodes().move(moved);
  up_again(moved);
  expect_majority_with(moved);
}

TEST_F(new_address_test, a_moved_voter_whose_elections_are_off_completes_a_majority) {
  auto& s = play(3, 3);
  s.run_for(1s);
  const auto moved = a_follower();
  s.nodes().kill(leader_);
  come_back_elsewhere(moved);
  elections(moved, false);
  expect_majority_with(moved);
}

TEST_F(new_address_test, a_voter_tells_its_address_although_its_own_log_has_the_right_one) {
  const auto barred = play_without_barred_voter();
  stage_->nodes().move(barred);
  up_again(barred);
  stage_->run_for(5s);
  stage_->nodes().kill(barred);
  misplace(barred, address_of(barred));
  stage_->nodes().kill(leader_);
  up_again(barred);
  expect_majority_with(barred);
}

TEST_F(new_address_test, a_voter_is_found_although_an_empty_node_answers_at_its_known_address) {
  const auto barred = play_without_barred_voter();
  misplace(barred, address_of(elsewhere(barred)));
  stage_->nodes().kill(leader_);
  const auto files = std::make_shared<storage::memory_env>();
  auto another_directory = stage_->nodes().storage_options(barred);
  ++another_directory.incarnation;
  ASSERT_TRUE(storage::durable_storage::open(*files, another_directory).ok());
  const auto other = impostor::start(stage_->nodes(), {barred, files, elsewhere(barred)});
  ASSERT_TRUE(other.ok()) << other.status();
  up_again(barred);
  expect_majority_with(barred);
}

// Without it the joint membership is not committed, and nothing else can be.
TEST_F(new_address_test, a_voter_of_a_joint_membership_moves) {
  auto& s = play(4, 3);
  ASSERT_EQ(order(change(kind::add_nodes, {4})), raft_errc::none) << reply_.why;
  ASSERT_TRUE(s.run_until([&] { return members().incarnation_of(node_id(4)) != 0; }, 10s));
  s.run_for(100ms);
  const auto moved = a_follower();
  node_id hangs;
  for (const auto id : ids({1, 2, 3}))
    if (id != leader_ && id != moved) hangs = id;
  s.nodes().kill(moved);
  s.nodes().stall_disk(hangs, true);
  const auto answer = s.begin(leader_, change(kind::replace_voters, {4}, /*retain=*/true), 20s);
  s.run_for(100ms);
  EXPECT_TRUE(s.of(leader_).members.joint());
  s.nodes().move(moved);
  up_again(moved);
  EXPECT_TRUE(s.write_somewhere(10s));
  s.nodes().stall_disk(hangs, false);
}

// Its flags may be older than the last change of its address.
TEST_F(new_address_test, a_follower_that_the_leader_finds_changes_nothing) {
  auto& s = play(3, 3);
  const auto follower = a_follower();
  auto named = change(kind::set_nodes, {follower.value});
  named.changes[0].nodes[follower].address = "another-name";
  ASSERT_EQ(order(named), raft_errc::none) << reply_.why;
  restart(follower);
  s.run_for(10s);
  EXPECT_EQ(known_address(follower), "another-name");
  EXPECT_TRUE(has_all(follower));
}

}  // namespace
}  // namespace troupe::sim
