// Logs with corrupt bytes on the disk: the node drops what it cannot read, keeps its promises, and
// repairs its log from other nodes. Scenario 66 for a whole cluster.
#include "testing/scenes/members_scene.h"
#include "testing/simulator/cluster/rot.h"

namespace troupe::sim {
namespace {

class damage_test : public members_scene, public testing::WithParamInterface<uint64_t> {
 protected:
  // The seed decides which byte becomes corrupt.
  stage& play_many_writes(size_t nodes) {
    stage_ = std::make_unique<stage>(present(nodes, nodes), GetParam());
    leader_ = stage_->await_leader();
    for (int i = 0; i < 30; ++i) EXPECT_EQ(stage_->write(leader_).code, raft_errc::none);
    stage_->run_for(200ms);
    return *stage_;
  }
  // Node 1 is the only voter, so no leader sends it what it loses.
  stage& play_with_a_learner() {
    stage_ = std::make_unique<stage>(present(2, 1), GetParam());
    leader_ = stage_->await_leader();
    EXPECT_EQ(order(change(kind::add_nodes, {2})), raft_errc::none) << reply_.why;
    stage_->run_for(1s);
    for (int i = 0; i < 10; ++i) EXPECT_EQ(stage_->write(leader_, 5s, 21).code, raft_errc::none);
    stage_->run_for(200ms);
    return *stage_;
  }
  // Kills the node. A power cut might take the last mark, which shows where the log ends.
  std::vector<extent> extents_of(node_id id, extent::kind what) {
    stage_->nodes().kill(id);
    auto all = extents_in(stage_->nodes().at(id).files(), "data", stage_->chance());
    std::erase_if(all, [&](const extent& e) { return e.what != what; });
    return all;
  }
  void damage(node_id id) {
    ASSERT_TRUE(stage_->nodes().rot(id));
    up_again(id);
    EXPECT_TRUE(stage_->run_until([&] { return lacks_entries(id); }, 100ms));
  }
  bool lacks_entries(node_id id) const {
    return static_cast<bool>(stage_->nodes().handle_of(id).metrics().lost);
  }
  void cut_off(node_id id, bool both_ways = true) {
    for (const auto other : stage_->nodes().ids()) {
      stage_->net().cut(id, other);
      if (both_ways) stage_->net().cut(other, id);
    }
  }
  void expect_whole_again(node_id id, duration within = 10s) {
    auto& s = *stage_;
    const auto whole = [&] {
      return s.leader() && !lacks_entries(id) && s.applied_at(id) == s.applied_at(s.leader());
    };
    EXPECT_TRUE(s.run_until(whole, within));
  }
};

TEST_P(damage_test, a_follower_is_given_what_it_lost_and_nobody_else_notices) {
  auto& s = play_many_writes(3);
  const auto term = s.term_of(leader_);
  const auto victim = a_follower();
  damage(victim);
  for (int i = 0; i < 20; ++i) EXPECT_EQ(s.write(leader_, 100ms).code, raft_errc::none);
  expect_whole_again(victim);
  EXPECT_EQ(s.term_of(leader_), term);
  restart(victim);
  EXPECT_FALSE(lacks_entries(victim));
}

TEST_P(damage_test, a_leader_is_given_what_it_lost_before_it_leads_again) {
  auto& s = play_many_writes(3);
  const auto last = s.of(leader_).last;
  damage(leader_);
  const auto leads = [&] { return std::ranges::count(s.nodes().leading(), leader_) > 0; };
  EXPECT_FALSE(s.run_until([&] { return leads() && lacks_entries(leader_); }, 3s));
  expect_whole_again(leader_);
  ASSERT_EQ(order(transfer{leader_}), raft_errc::none) << "it may lead again";
  EXPECT_EQ(s.write(leader_).code, raft_errc::none);
  EXPECT_GT(s.of(leader_).last, last);
}

// The node cannot know what it has acknowledged there. Only an entry of a later leader is certain
// to follow all of that.
TEST_P(damage_test,
       a_follower_with_an_unreadable_end_of_its_log_follows_and_is_whole_after_an_election) {
  auto& s = play_many_writes(3);
  const auto victim = a_follower();
  const auto batches = extents_of(victim, extent::kind::batch);
  const auto& last = batches.back();
  constexpr uint64_t size = storage::memory_sector_size;
  const extent sector{last.what, last.path, (last.offset + last.size) / size * size, size};
  s.nodes().spoil_log_block(victim, s.nodes().main(), sector, batches);
  up_again(victim);
  EXPECT_TRUE(s.run_until([&] { return lacks_entries(victim); }, 100ms));
  EXPECT_GE(s.nodes().handle_of(victim).metrics().lost, last.entries->last());
  EXPECT_EQ(s.write(leader_).code, raft_errc::none);
  EXPECT_TRUE(s.run_until([&] { return s.applied_at(victim) == s.applied_at(leader_); }, 5s));
  for (const auto id : s.nodes().ids()) {
    if (id == leader_ || id == victim) continue;
    ASSERT_EQ(order(transfer{id}), raft_errc::none) << reply_.why;
  }
  expect_whole_again(victim);
}

// Two disks of three have the write. One of them becomes corrupt, and the other node is down. The
// third node never had the write, so it must not be elected.
TEST_P(damage_test, who_lost_an_entry_helps_nobody_to_lead_without_it) {
  auto& s = play_many_writes(3);
  const auto keeps = a_follower();
  node_id behind;
  for (const auto id : s.nodes().ids())
    if (id != leader_ && id != keeps) behind = id;
  cut_off(behind);
  ASSERT_EQ(s.write(leader_).code, raft_errc::none);
  const auto entry = s.of(leader_).last;
  ASSERT_EQ(s.write(leader_).code, raft_errc::none);
  const auto written = s.applied_at(leader_);
  s.nodes().kill(leader_);
  s.run_for(10ms);
  ASSERT_TRUE(s.nodes().rot_entry(keeps, entry));
  up_again(keeps);
  EXPECT_TRUE(s.run_until([&] { return lacks_entries(keeps); }, 100ms));
  s.net().heal();
  EXPECT_FALSE(s.run_until([&] { return s.leader() != node_id(); }, 20s));
  EXPECT_EQ(s.admin(keeps, elect{keeps}).code, raft_errc::not_allowed);
  up_again(leader_);
  ASSERT_TRUE(s.run_until([&] { return s.leader() == leader_; }, 10s));
  EXPECT_TRUE(s.run_until([&] { return s.applied_at(leader_) >= written; }, 1s));
  expect_whole_again(keeps);
}

// A missing entry counts as little as one that never arrived, until the log is repaired.
TEST_P(damage_test, a_leader_does_not_count_what_a_follower_lost) {
  auto& s = play_many_writes(3);
  const auto victim = a_follower();
  const log_index lost(1 + GetParam() * 2);
  ASSERT_TRUE(s.nodes().rot_entry(victim, lost));
  cut_off(victim, /*both_ways=*/false);
  up_again(victim);
  const auto matched = [&] { return s.nodes().leadership_of(leader_)->durable(victim).index; };
  s.run_for(50ms);  // it asks the other nodes for its missing entries, but is not heard
  ASSERT_GT(matched(), lost);
  s.net().heal();
  log_index least = matched();
  s.run_until([&] { return least = std::min(least, matched()), false; }, 1s);
  EXPECT_LT(least, lost);
  expect_whole_again(victim);
}

// The third node is lost for good, so no node can lead with a whole log until both logs are
// repaired.
TEST_P(damage_test, two_nodes_with_damage_at_different_places_make_each_other_whole) {
  auto& s = play_many_writes(3);
  const auto last = s.applied_at(leader_);
  const log_index here(1 + GetParam() * 2), there(2 + (GetParam() * 7) % last);
  ASSERT_NE(here, there);
  const auto other = a_follower();
  for (const auto id : s.nodes().ids()) s.nodes().kill(id);
  s.run_for(10ms);
  ASSERT_TRUE(s.nodes().rot_entry(leader_, here));
  ASSERT_TRUE(s.nodes().rot_entry(other, there));
  up_again(leader_);
  s.run_for(1s);
  EXPECT_TRUE(lacks_entries(leader_));
  up_again(other);
  ASSERT_TRUE(s.run_until([&] { return s.leader() != node_id(); }, 20s));
  for (const auto id : {leader_, other}) expect_whole_again(id);
  EXPECT_TRUE(s.run_until([&] { return s.applied_at(s.leader()) >= last; }, 1s));
  EXPECT_EQ(s.write(s.leader()).code, raft_errc::none);
  for (const auto id : {leader_, other}) {
    restart(id);
    EXPECT_FALSE(lacks_entries(id));
  }
}

// The overwritten place has an intact batch, which only does not belong there.
TEST_P(damage_test, a_write_that_lands_on_another_batch_loses_neither) {
  auto& s = play_many_writes(3);
  const auto victim = a_follower();
  const auto all = s.nodes().extents_after_power_cut(victim, s.nodes().main());
  ASSERT_GT(all.size(), 28u);
  const misdirected_write write{all[3 + GetParam() * 2], all[4 + GetParam() * 14 % 22]};
  s.nodes().misdirect(victim, s.nodes().main(), write, all);
  up_again(victim);
  EXPECT_TRUE(s.run_until([&] { return lacks_entries(victim); }, 100ms));
  expect_whole_again(victim);
}

// The last batch that can be read is then not the newest one.
TEST_P(damage_test, a_write_that_lands_behind_the_log_does_not_shorten_what_is_repaired) {
  auto& s = play_with_a_learner();
  const auto last = s.of(leader_).last;
  const auto batches = extents_of(leader_, extent::kind::batch);
  const auto ends = extents_of(leader_, extent::kind::end_of_log);
  ASSERT_EQ(ends.size(), 1u);
  const misdirected_write write{batches.at(batches.size() - 2 - GetParam() % 6), ends[0]};
  s.nodes().misdirect(leader_, s.nodes().main(), write, batches);
  // A power cut may also take the vote file's note of the log's end (FORMAT.md).
  const auto votes = *s.nodes().at(leader_).files().open("data/vote", storage::open_mode::existing);
  ASSERT_TRUE(votes->write(8192, "lost").ok() && votes->sync().ok());
  up_again(leader_);
  expect_whole_again(leader_);
  EXPECT_GE(s.of(leader_).last, last);
}

// Its own place is then a gap between two consecutive batches.
TEST_P(damage_test, a_write_that_lands_on_the_batch_before_it_is_repaired_without_a_leader) {
  auto& s = play_with_a_learner();
  const auto batches = extents_of(leader_, extent::kind::batch);
  const auto moved = batches.size() - 2 - GetParam() % 6;
  const misdirected_write write{batches.at(moved), batches.at(moved - 1)};
  s.nodes().misdirect(leader_, s.nodes().main(), write, batches);
  up_again(leader_);
  EXPECT_TRUE(s.run_until([&] { return lacks_entries(leader_); }, 100ms));
  expect_whole_again(leader_);
}

// No leader can put the learner's new address into the membership.
TEST_P(damage_test, the_only_voter_is_repaired_from_a_learner_that_has_moved) {
  auto& s = play_with_a_learner();
  const auto learner = a_follower();
  ASSERT_TRUE(s.nodes().rot_entry(leader_, s.of(leader_).last - 2));
  s.nodes().kill(learner);
  s.nodes().move(learner);
  up_again(leader_);
  EXPECT_FALSE(s.run_until([&] { return s.leader() != node_id(); }, 2s));
  up_again(learner);
  expect_whole_again(leader_);
  EXPECT_EQ(s.write(leader_).code, raft_errc::none);
  expect_whole_again(learner);
}

TEST_P(damage_test, a_read_error_that_passes_hides_no_quarantined_entries) {
  auto& s = play_many_writes(1);
  ASSERT_TRUE(s.nodes().rot_header(leader_));
  up_again(leader_);
  const auto reads = std::make_shared<int>(0);
  s.nodes().at(leader_).files().set_read_fault([reads](auto call, const std::string& path) {
    const bool fails = call == "read" && path.ends_with(".lost") && ++*reads == 1;
    return fails ? absl::UnknownError("Input/output error") : absl::OkStatus();
  });
  expect_whole_again(leader_);
  EXPECT_GT(*reads, 1);
}

// All that a segment's header says can be found out from what is around it.
TEST_P(damage_test, who_can_read_all_it_acknowledged_needs_nobody) {
  auto& s = play_many_writes(1);
  const auto last = s.applied_at(leader_);
  ASSERT_TRUE(s.nodes().rot_header(leader_));
  up_again(leader_);
  EXPECT_TRUE(
      s.run_until([&] { return s.leader() == leader_ && s.applied_at(leader_) >= last; }, 10s));
  EXPECT_FALSE(lacks_entries(leader_));
}

TEST_P(damage_test, where_no_intact_copy_is_left_nobody_leads_and_nothing_is_made_up) {
  auto& s = play_many_writes(3);
  const log_index entry(1 + GetParam() * 2);
  for (const auto id : s.nodes().ids()) s.nodes().kill(id);
  s.run_for(10ms);
  for (const auto id : s.nodes().ids()) {
    ASSERT_TRUE(s.nodes().rot_entry(id, entry));
    up_again(id);
  }
  EXPECT_FALSE(s.run_until([&] { return s.leader() != node_id(); }, 20s));
  for (const auto id : s.nodes().ids()) {
    EXPECT_TRUE(lacks_entries(id));
    EXPECT_EQ(s.write(id, 100ms).code, raft_errc::not_leader);
  }
}

TEST_P(damage_test, a_node_that_is_alone_does_not_lead_with_less_than_it_acknowledged) {
  auto& s = play_many_writes(1);
  ASSERT_TRUE(s.nodes().rot_entry(leader_, log_index(1 + GetParam() * 2)));
  up_again(leader_);
  s.run_for(20s);
  EXPECT_TRUE(lacks_entries(leader_));
  EXPECT_FALSE(s.leader());
}

// An intact disk has all writes. Only its node and the corrupt one are left.
TEST_P(damage_test, an_intact_node_and_a_damaged_one_are_a_quorum) {
  auto& s = play_many_writes(3);
  const auto victim = a_follower();
  for (const auto id : s.nodes().ids()) s.nodes().kill(id);
  s.run_for(10ms);
  damage(victim);
  up_again(leader_);
  ASSERT_TRUE(s.run_until([&] { return s.leader() == leader_; }, 20s));
  expect_whole_again(victim);
}

INSTANTIATE_TEST_SUITE_P(bytes, damage_test, testing::Range<uint64_t>(1, 13));

}  // namespace
}  // namespace troupe::sim
