#include "actors/core/versions.h"

#include <gtest/gtest.h>

namespace troupe::core {
namespace {

struct versions_test : testing::Test {
  machine_version automatic() const { return offers.automatic(with_learner, at); }

  const membership with_learner{
      membership::of_majority({{node_id(1), "a"}, {node_id(2), "b"}}).configs(),
      std::map<node_id, std::string>{{node_id(1), "a"}, {node_id(2), "b"}, {node_id(3), "c"}}};
  version_offers offers{node_id(1), {{0, 3}}, std::chrono::seconds(1)};
  instant at;
};

TEST_F(versions_test, the_cluster_switches_to_the_newest_version_of_all_members) {
  offers.hear(node_id(2), {{1, 2}}, at);
  EXPECT_FALSE(automatic());
  offers.hear(node_id(3), {}, at);
  EXPECT_FALSE(automatic());
  EXPECT_EQ(offers.obstacle(machine_version(2), with_learner, at),
            "requires version 2; node 3 supports version 0");
  offers.hear(node_id(3), {{0, 5}}, at);
  EXPECT_EQ(automatic(), machine_version(2));
  EXPECT_EQ(offers.obstacle(machine_version(1), with_learner, at), "");
}

TEST_F(versions_test, the_offer_of_a_silent_member_does_not_count) {
  offers.hear(node_id(2), {{0, 3}}, at);
  at += std::chrono::seconds(2);
  offers.hear(node_id(3), {{0, 3}}, at);
  EXPECT_FALSE(automatic());
  EXPECT_EQ(offers.obstacle(machine_version(1), with_learner, at),
            "requires version 1; node 2 does not answer");
}

TEST_F(versions_test, a_member_that_stopped_just_before_the_last_upgrade_holds_back_the_switch) {
  offers.hear(node_id(2), {{0, 3}}, at);
  at += std::chrono::milliseconds(100);
  offers.hear(node_id(3), {{0, 3}}, at);
  EXPECT_FALSE(automatic());
  offers.hear(node_id(2), {{0, 3}}, at);
  EXPECT_EQ(automatic(), machine_version(3));
}

TEST_F(versions_test, one_member_that_wants_an_order_holds_back_all_but_a_new_cluster) {
  offers = {node_id(1), {{0, 3}}, std::chrono::seconds(1), /*is_first_leader=*/true};
  offers.hear(node_id(2), {{0, 3}, true}, at);
  offers.hear(node_id(3), {{0, 3}}, at);
  EXPECT_EQ(automatic(), machine_version(3));
  EXPECT_EQ(offers.automatic_cluster_version(with_learner, at), cluster_version::newest);
  offers.on_commands();
  EXPECT_FALSE(automatic());
  EXPECT_EQ(offers.automatic_cluster_version(with_learner, at), cluster_version::none);
}

TEST_F(versions_test, only_a_member_that_answers_and_lacks_a_version_opposes_it) {
  offers.hear(node_id(2), {{0, 2}}, at);
  EXPECT_TRUE(offers.is_unopposed(machine_version(2), with_learner, at));
  EXPECT_FALSE(offers.is_unopposed(machine_version(3), with_learner, at));
  at += std::chrono::seconds(2);
  EXPECT_TRUE(offers.is_unopposed(machine_version(3), with_learner, at));
}

TEST_F(versions_test, the_cluster_version_is_the_lowest_offer_of_all_members_and_learners) {
  const auto rises_to = [&] { return offers.automatic_cluster_version(with_learner, at); };
  offers.hear(node_id(2), {}, at);
  EXPECT_EQ(rises_to(), cluster_version::none);
  offers.hear(node_id(3), {.cluster = cluster_version::oldest_peer}, at);
  EXPECT_EQ(rises_to(), cluster_version::oldest_peer);
  for (const int id : {2, 3}) offers.hear(node_id(id), {.cluster = cluster_version{999}}, at);
  EXPECT_EQ(rises_to(), cluster_version::newest) << "the leader's own";
  at += std::chrono::seconds(2);
  EXPECT_EQ(offers.common_cluster_version(with_learner, at), cluster_version::none);
}

TEST_F(versions_test, one_member_that_wants_an_order_holds_back_the_cluster_version) {
  offers.hear(node_id(2), {.on_order = true}, at);
  offers.hear(node_id(3), {}, at);
  EXPECT_EQ(offers.automatic_cluster_version(with_learner, at), cluster_version::none);
  EXPECT_EQ(offers.common_cluster_version(with_learner, at), cluster_version::newest);
}

TEST_F(versions_test, only_a_new_cluster_takes_its_cluster_version_from_those_that_answer) {
  const auto rises_to = [&] { return offers.automatic_cluster_version(with_learner, at); };
  offers = {node_id(1), {}, std::chrono::seconds(1), /*is_first_leader=*/true};
  offers.hear(node_id(2), {}, at);
  EXPECT_EQ(rises_to(), cluster_version::none);
  offers.skip_silent_founders();
  EXPECT_EQ(rises_to(), cluster_version::newest);
  offers.hear(node_id(2), {.cluster = cluster_version::oldest_peer}, at);
  EXPECT_EQ(rises_to(), cluster_version::oldest_peer);
  offers.hear(node_id(2), {.on_order = true}, at);
  EXPECT_EQ(rises_to(), cluster_version::none);
  offers.hear(node_id(2), {}, at);
  offers.on_commands();
  EXPECT_EQ(rises_to(), cluster_version::none);
}

}  // namespace
}  // namespace troupe::core
