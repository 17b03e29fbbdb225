// Rules of an operator's orders through the handle: real scheduler, nodes of one process.
#include "actors/protocol/handle/raft_fixture.h"

namespace troupe {
namespace {

using kind = core::member_change::kind;

admin_command voters(kind what, std::initializer_list<uint64_t> ids) {
  change_members c;
  c.changes.push_back({what, members_of(ids).nodes(), {}});
  return c;
}

TEST_F(raft_test, a_cluster_grows_and_shrinks_by_order_of_any_node) {
  start(3);
  ASSERT_EQ(got(nodes_[0].initialize(members_of({1}))), raft_errc::none);
  EXPECT_TRUE(got(nodes_[0].write("add")).ok());
  const auto grown = got(nodes_[0].order(voters(kind::add_voters, {2, 3})));
  EXPECT_EQ(grown.code, raft_errc::none) << grown.why;
  EXPECT_EQ(got(nodes_[1].wait(until::leader_known(), patience)), waited::ok);
  EXPECT_TRUE(got(nodes_[1].write("add")).ok());
  const auto shrunk = got(nodes_[1].order(voters(kind::remove_nodes, {3})));
  EXPECT_EQ(shrunk.code, raft_errc::none) << shrunk.why;
  EXPECT_GT(shrunk.at, grown.at);
  EXPECT_EQ(shrunk.at, got(nodes_[0].status()).value.membership_at);
  EXPECT_EQ(nodes_[0].voter_ids(), (std::set{node_id(1), node_id(2)}));
}

TEST_F(virtual_raft_test, the_leader_shows_a_change_of_the_members_before_it_reports_success) {
  start_led(1, members_of({1}));
  auto changed = nodes_[0].order(voters(kind::add_nodes, {2}));
  const auto is_not_server = [&](caf::resumable* job) {
    return dynamic_cast<caf::abstract_actor*>(job) !=
           caf::actor_cast<caf::abstract_actor*>(nodes_[0].server());
  };
  while (changed.wait_for(duration::zero()) != std::future_status::ready) {
    ASSERT_TRUE(time_.has_job());
    std::ranges::partition(time_.jobs(), is_not_server);
    time_.run_once();
  }
  EXPECT_EQ(changed.get().code, raft_errc::none);
  EXPECT_EQ(nodes_[0].learner_ids(), std::set{node_id(2)});
}

TEST_F(raft_test, the_leadership_goes_where_it_is_ordered) {
  start_cluster(3, members_of({1, 2, 3}));
  auto& next = a_follower();
  const auto moved = got(nodes_[0].order(transfer{next.id()}));
  EXPECT_EQ(moved.code, raft_errc::none) << moved.why;
  const auto leads = [&](const metrics& m) { return m.leader.node == next.id(); };
  EXPECT_EQ(got(nodes_[0].wait(leads, patience)), waited::ok);
}

TEST_F(raft_test, a_node_passes_on_the_status_of_another) {
  start_cluster(3, members_of({1, 2, 3}));
  for (const auto& n : nodes_) {
    const auto heard = got(nodes_[0].status_of(n.id()));
    ASSERT_TRUE(heard.ok());
    EXPECT_EQ(heard.value.id, n.id());
    EXPECT_FALSE(heard.value.sync_times.empty());
  }
  EXPECT_EQ(got(nodes_[0].status_of(node_id(7))).code, raft_errc::invalid) << "no member";
}

TEST_F(raft_test, an_order_that_makes_no_sense_is_refused_with_the_reason) {
  start_cluster(1, members_of({1}));
  const auto refused = got(nodes_[0].order(voters(kind::remove_nodes, {1})));
  EXPECT_EQ(refused.code, raft_errc::invalid);
  EXPECT_NE(refused.why.find("no voters left"), std::string::npos) << refused.why;
  EXPECT_EQ(got(nodes_[0].order(abort_transfer{})).code, raft_errc::not_allowed);
}

TEST_F(raft_test, an_order_to_a_node_that_has_ended_is_answered) {
  start_cluster(1, members_of({1}));
  nodes_[0].shutdown();
  EXPECT_NE(got(nodes_[0].order(transfer{})).code, raft_errc::none);
}

}  // namespace
}  // namespace troupe
