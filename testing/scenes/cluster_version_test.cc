// When the cluster version rises, and that it stays.
#include "testing/scenes/members_scene.h"

namespace troupe::sim {
namespace {

// Nodes 1 and 2 run this release, and node 3, which never leads, an older one.
class cluster_version_test : public members_scene {
 protected:
  void SetUp() override {
    stage_ = std::make_unique<stage>(present(4, 3));
    stage_->net().make_older(older_);
    elections(older_, false);
  }
  cluster_version version_after_a_while() {
    stage_->run_for(3s);
    return members().version();
  }

  const node_id older_{3}, learner_{4};
};

TEST_F(cluster_version_test, it_rises_without_a_write_when_the_last_member_is_upgraded) {
  EXPECT_EQ(version_after_a_while(), cluster_version::oldest_peer);
  EXPECT_EQ(order(switch_version{}), raft_errc::none);
  EXPECT_EQ(members().version(), cluster_version::oldest_peer) << "an order does not force it";
  stage_->net().upgrade(older_);
  EXPECT_EQ(version_after_a_while(), cluster_version::newest);
  EXPECT_EQ(stage_->of(older_).members.version(), cluster_version::newest);
}

TEST_F(cluster_version_test, a_learner_that_is_down_holds_it_back_until_it_is_removed) {
  ASSERT_TRUE(stage_->write_somewhere(5s)) << "so the cluster is no longer new";
  ASSERT_EQ(order(change(kind::add_nodes, {4})), raft_errc::none);
  EXPECT_EQ(version_after_a_while(), cluster_version::oldest_peer);
  stage_->nodes().kill(learner_);
  stage_->run_for(50ms);
  stage_->net().upgrade(older_);
  EXPECT_EQ(version_after_a_while(), cluster_version::oldest_peer);
  ASSERT_EQ(order(change(kind::remove_nodes, {4})), raft_errc::none);
  EXPECT_EQ(version_after_a_while(), cluster_version::newest);
}

TEST_F(cluster_version_test, a_new_cluster_logs_the_newest_first_although_a_founder_is_lost) {
  stage_->net().upgrade(older_);
  ASSERT_TRUE(stage_->run_until([&] { return !stage_->nodes().leading().empty(); }, 10s));
  const auto leader = stage_->nodes().leading().front();
  stage_->nodes().kill(older_);
  const auto written = stage_->write(leader);
  ASSERT_EQ(written.code, raft_errc::none);
  EXPECT_EQ(stage_->of(leader).members.version(), cluster_version::newest);
  EXPECT_LT(stage_->of(leader).membership_at.index, written.index);
}

TEST_F(cluster_version_test, it_survives_a_rollback_a_change_a_purge_and_restarts) {
  stage_->net().upgrade(older_);
  ASSERT_EQ(version_after_a_while(), cluster_version::newest);
  stage_->net().make_older(older_);
  stage_->run_for(1s);
  ASSERT_EQ(order(change(kind::add_nodes, {4})), raft_errc::none);
  stage_->run_for(1s);
  for (const auto id : ids({1, 2, 3})) ASSERT_EQ(order(snapshot_now{id}), raft_errc::none);
  stage_->run_for(1s);
  ASSERT_GE(stage_->of(node_id(1)).purged, stage_->of(node_id(1)).membership_at.index);
  stage_->nodes().kill(learner_);
  for (const auto id : ids({1, 2, 3})) restart(id);
  EXPECT_EQ(version_after_a_while(), cluster_version::newest);
}

}  // namespace
}  // namespace troupe::sim
