// A user's machine that does not return: the protocol waits for it nowhere.
#include <gtest/gtest.h>

#include "testing/scenes/members_scene.h"

namespace troupe::sim {
namespace {

class hung_machine_test : public members_scene {
 protected:
  node_id the_other(node_id a, node_id b) const {
    for (const auto id : stage_->nodes().ids())
      if (id != a && id != b) return id;
    return {};
  }
};

// The new leader needs the vote and the disk of the node that led before.
TEST_F(hung_machine_test, who_transfers_the_leadership_votes_and_follows_at_once) {
  auto& s = play(3, 3);
  s.run_for(200ms);
  const auto next = a_follower();
  s.nodes().hang_machine(leader_, true);
  s.nodes().kill(the_other(leader_, next));
  EXPECT_EQ(order(transfer{next}), raft_errc::none) << reply_.why;
  ASSERT_TRUE(s.run_until([&] { return s.leader() == next; }, 50ms));
  EXPECT_EQ(s.write(next, 50ms).code, raft_errc::none);
}

TEST_F(hung_machine_test, a_leader_whose_machine_hangs_hands_over_even_if_nobody_writes) {
  auto& s = play(3, 3);
  s.run_for(200ms);
  s.nodes().hang_machine(leader_, true);
  s.run_for(1s);
  EXPECT_EQ(s.leader(), leader_) << "one long command is no reason";
  ASSERT_TRUE(s.run_until([&] { return s.leader() && s.leader() != leader_; }, 3s));
  s.run_for(100ms);
  EXPECT_EQ(s.write(leader_).code, raft_errc::none);
}

// The same holds while it loads a large snapshot, or replays a long log.
TEST_F(hung_machine_test, a_node_whose_machine_is_far_behind_gets_no_leadership) {
  auto& s = play(3, 3);
  s.run_for(200ms);
  const auto behind = a_follower();
  s.nodes().hang_machine(behind, true);
  const auto written = s.begin_write(leader_, 16, 6000);
  ASSERT_TRUE(s.run_until([&] { return written->has_value(); }, 5s));
  s.run_for(200ms);
  EXPECT_EQ(order(transfer{behind}), raft_errc::not_ready);
  EXPECT_EQ(s.write(leader_, 50ms).code, raft_errc::none);
  s.nodes().hang_machine(behind, false);
  s.run_for(200ms);
  EXPECT_EQ(order(transfer{behind}), raft_errc::none) << reply_.why;
}

TEST_F(hung_machine_test, a_leader_stays_while_all_machines_hang) {
  auto& s = play(3, 3);
  s.run_for(200ms);
  for (const auto id : s.nodes().ids()) s.nodes().hang_machine(id, true);
  const auto vote = s.nodes().voter_of(leader_).saved();
  s.run_for(20s);
  EXPECT_EQ(s.nodes().voter_of(leader_).saved(), vote);
}

TEST_F(hung_machine_test, who_was_cut_off_follows_the_new_leader_at_once) {
  auto& s = play(3, 3);
  s.run_for(200ms);
  s.nodes().hang_machine(leader_, true);
  for (const auto id : s.nodes().ids()) {
    s.net().cut(leader_, id);
    s.net().cut(id, leader_);
  }
  const auto leads_instead = [&] { return s.leader() && s.leader() != leader_; };
  ASSERT_TRUE(s.run_until(leads_instead, 5s));
  const auto next = s.leader();
  ASSERT_EQ(s.write(next).code, raft_errc::none);
  s.nodes().kill(the_other(leader_, next));
  s.net().heal();
  EXPECT_EQ(s.write(next, 200ms).code, raft_errc::none);
}

TEST_F(hung_machine_test, a_node_whose_machine_never_begins_votes_and_follows) {
  auto& s = play(3, 3);
  const auto late = a_follower();
  s.nodes().kill(late);
  s.nodes().hang_machine(late, true);
  up_again(late);
  s.run_for(200ms);
  const auto old = leader_;
  ASSERT_EQ(order(transfer{the_other(old, late)}), raft_errc::none) << reply_.why;
  s.nodes().kill(old);
  ASSERT_TRUE(s.run_until([&] { return s.leader() == the_other(old, late); }, 50ms));
  EXPECT_EQ(s.write(the_other(old, late), 100ms).code, raft_errc::none);
}

}  // namespace
}  // namespace troupe::sim
