// Voters that never campaign, and a program's data on a member.
#include "testing/scenes/members_scene.h"

namespace troupe::sim {
namespace {

class member_settings_test : public members_scene {
 protected:
  static change_members bar(const std::set<node_id>& voters, bool never_campaigns = true) {
    core::member_change c{kind::set_never_campaigns};
    for (const auto id : voters) c.nodes[id].never_campaigns = never_campaigns;
    return {{c}};
  }
  // The judge fails the test if `far_` is ever elected.
  stage& play_with_far_voter() {
    auto& s = play(3, 3);
    s.run_for(1s);
    far_ = a_follower();
    near_ = node_id(6 - leader_.value - far_.value);
    EXPECT_EQ(order(bar({far_})), raft_errc::none) << reply_.why;
    s.run_for(1s);
    return s;
  }
  void write_without_near_voter() {
    stage_->nodes().kill(near_);
    for (int i = 0; i < 30; ++i)
      ASSERT_EQ(stage_->write(leader_, 5s, 50'000).code, raft_errc::none);
    stage_->run_for(1s);
  }
  void expect_near_voter_to_take_over() {
    const auto written = stage_->applied_at(leader_);
    stage_->nodes().kill(leader_);
    up_again(near_);
    ASSERT_EQ(stage_->await_leader(30s), near_);
    ASSERT_EQ(stage_->write(near_).code, raft_errc::none);
    EXPECT_EQ(stage_->applied_at(near_), written + 1);
  }

  node_id far_, near_;
};

TEST_F(member_settings_test, no_timeout_order_or_restart_makes_a_barred_voter_lead) {
  auto& s = play_with_far_voter();
  EXPECT_EQ(order(transfer{far_}), raft_errc::not_allowed);
  EXPECT_EQ(order(elect{far_}), raft_errc::not_allowed);
  restart(far_);
  elections(near_, false);
  s.nodes().kill(leader_);
  s.run_for(20s);
  EXPECT_EQ(s.nodes().handle_of(far_).metrics().totals.candidacies, 0U);
  elections(near_, true);
  ASSERT_EQ(s.await_leader(), near_);
  ASSERT_EQ(order(bar({far_}, false)), raft_errc::none);
  EXPECT_EQ(order(transfer{far_}), raft_errc::none);
}

TEST_F(member_settings_test, a_transfer_to_any_voter_says_so_if_all_others_are_barred) {
  play_with_far_voter();
  ASSERT_EQ(order(bar({near_})), raft_errc::none) << reply_.why;
  EXPECT_EQ(order(transfer{}), raft_errc::not_allowed);
  EXPECT_EQ(reply_.why, "the other voters never campaign");
}

TEST_F(member_settings_test, a_leader_that_is_barred_hands_over_unless_no_other_could_lead) {
  auto& s = play_with_far_voter();
  EXPECT_EQ(order(bar({leader_, near_})), raft_errc::invalid);
  s.nodes().kill(near_);
  s.run_for(5s);
  EXPECT_EQ(order(bar({leader_})), raft_errc::not_allowed);
  up_again(near_);
  s.run_for(5s);
  ASSERT_EQ(order(bar({leader_})), raft_errc::none);
  EXPECT_TRUE(s.run_until([&] { return s.leader() == near_; }, s.timing().election_timeout_min));
}

TEST_F(member_settings_test, a_leader_that_is_barred_leads_on_until_a_successor_has_caught_up) {
  auto& s = play_with_far_voter();
  write_without_near_voter();
  s.net().set_line(leader_, near_, {.rate = 100'000});
  up_again(near_);
  s.run_for(3s);
  ASSERT_EQ(order(bar({leader_})), raft_errc::none) << reply_.why;
  EXPECT_FALSE(s.run_until([&] { return s.leader() != leader_; }, 5s));
  EXPECT_EQ(s.write(leader_).code, raft_errc::none);
  EXPECT_TRUE(s.run_until([&] { return s.leader() == near_; }, 60s));
}

TEST_F(member_settings_test, entries_that_only_the_barred_voter_has_reach_the_next_leader) {
  play_with_far_voter();
  write_without_near_voter();
  expect_near_voter_to_take_over();
}

TEST_F(member_settings_test, so_do_those_that_it_has_purged) {
  auto& s = play_with_far_voter();
  write_without_near_voter();
  ASSERT_EQ(order(snapshot_now{far_}), raft_errc::none);
  ASSERT_TRUE(s.run_until([&] { return s.of(far_).purged > log_index(30); }, 5s));
  ASSERT_EQ(s.write(leader_).code, raft_errc::none);
  expect_near_voter_to_take_over();
}

TEST_F(member_settings_test, two_barred_voters_do_not_cancel_the_snapshots_of_each_other) {
  auto options = present(5, 5);
  options.state_size = 2'000'000;
  auto& s = *(stage_ = std::make_unique<stage>(options));
  leader_ = s.await_leader();
  s.run_for(1s);
  auto others = s.nodes().ids();
  std::erase(others, leader_);
  near_ = others[0];
  const std::set<node_id> donors{others[1], others[2]};
  ASSERT_EQ(order(bar(donors)), raft_errc::none) << reply_.why;
  s.run_for(1s);
  write_without_near_voter();
  for (const auto donor : donors) {
    ASSERT_EQ(order(snapshot_now{donor}), raft_errc::none);
    ASSERT_TRUE(s.run_until([&] { return s.of(donor).purged > log_index(30); }, 5s));
    ASSERT_EQ(s.write(leader_).code, raft_errc::none);
    s.net().set_line(donor, near_, {.rate = 500'000});
    s.run_for(1s);
  }
  s.nodes().kill(others[3]);
  expect_near_voter_to_take_over();
}

TEST_F(member_settings_test, they_replace_what_an_earlier_leader_has_not_committed) {
  auto& s = play_with_far_voter();
  s.mute(leader_);
  ASSERT_NE(s.write(leader_, 50ms).code, raft_errc::none);
  s.nodes().kill(leader_);
  std::swap(leader_, near_);
  ASSERT_EQ(s.await_leader(), leader_);
  ASSERT_EQ(s.write(leader_).code, raft_errc::none);
  s.net().heal();
  expect_near_voter_to_take_over();
}

TEST_F(member_settings_test, data_changes_with_the_members_and_outlives_snapshots_and_restarts) {
  auto& s = play(4, 3);
  s.run_for(1s);
  const std::string bytes("\0\xff", 2);
  auto c = change(kind::add_voters, {4});
  c.changes[0].nodes[node_id(4)].data = bytes;
  c.changes.push_back({kind::set_data, {{node_id(1), {.data = std::string(1025, 'x')}}}});
  EXPECT_EQ(order(c), raft_errc::invalid);
  EXPECT_FALSE(members().contains(node_id(4)));
  c.changes[1].nodes[node_id(1)].data = "west";
  ASSERT_EQ(order(c), raft_errc::none);
  s.run_for(1s);
  for (const auto id : s.nodes().ids()) ASSERT_EQ(order(snapshot_now{id}), raft_errc::none);
  for (const auto id : s.nodes().ids()) restart(id);
  ASSERT_EQ(order(change(kind::set_nodes, {1, 4})), raft_errc::none);
  EXPECT_EQ(members().nodes().at(node_id(1)).data, "west");
  EXPECT_EQ(members().nodes().at(node_id(4)).data, bytes);
}

}  // namespace
}  // namespace troupe::sim
