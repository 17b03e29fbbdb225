// Rules of the leader actor, with a server, a log store and peers that the test provides, in
// virtual time.
#include "actors/protocol/leader/leader.h"

#include <deque>

#include <gtest/gtest.h>

#include "actors/protocol/handle/raft_fixture.h"
#include "caf/event_based_actor.hpp"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {
namespace {

// A log store that makes everything durable at once.
caf::behavior store(caf::event_based_actor*) {
  return {[](const append& m) { return flushed{m.batches.back()->last()}; },
          [](const watch_news&) {}};
}

// A machine that applies nothing.
caf::behavior idle_machine(caf::event_based_actor*) {
  return {[](const apply&) {}};
}

// A server that answers the oldest waiting `adopt` when the test tells it to.
caf::behavior server(caf::event_based_actor* self) {
  const auto adopting = std::make_shared<std::deque<caf::response_promise>>();
  return {
      [=](const adopt&) { return adopting->emplace_back(self->make_response_promise()); },
      [=](const peer_handles& all) {
        adopting->front().deliver(all);
        adopting->pop_front();
      },
      [](const led&) {},
  };
}

// A peer that never answers.
caf::behavior peer(caf::event_based_actor* self, std::shared_ptr<size_t> appends) {
  return {[=](const core::append_request&) {
    ++*appends;
    return self->make_response_promise();
  }};
}

// The same, but it shows the session of the leader's requests.
caf::behavior watched_peer(caf::event_based_actor* self, std::shared_ptr<core::session> session) {
  return {[=](const core::append_request& m) {
    *session = m.session;
    return self->make_response_promise();
  }};
}

// Node 1 is the only member of its cluster, and leads.
class leader_test : public virtual_raft_test {
 protected:
  explicit leader_test(core::version_offer versions = {}, bool is_new = true) {
    const log_id first{{}, log_index(1)};
    leader::options o;
    node_context node{.id = node_id(1), .store = caf::actor_cast<log_store_actor>(spawn(store))};
    node.versions = versions;
    node_ = share(std::move(node));
    o.node = node_;
    o.elected = {{term(2), node_id(1)}, true};
    o.members = members_of({1});
    o.members.set_version(versions.cluster);
    o.membership_at = first;
    o.log = core::log_view({}, {{log_index(1), {}}}, log_index(1));
    if (!is_new) o.log.append({term(1), node_id(1)}, log_index(2));
    o.tail = {o.log.last(), 0};
    o.machine = caf::actor_cast<state_machine_actor>(spawn(idle_machine));
    server_ = spawn(server);
    o.server = caf::actor_cast<server_actor>(server_);
    leader_ = system_.spawn(as_actor<troupe::leader>, std::move(o));
    run();
  }
  ~leader_test() override {
    caf::anon_send_exit(leader_, caf::exit_reason::kill);
    for (const auto& a : others_) caf::anon_send_exit(a, caf::exit_reason::kill);
  }

  template <class... Args>
  caf::actor spawn(Args... args) {
    return others_.emplace_back(system_.spawn(args...));
  }
  raft_errc order(core::member_change::kind what, node_id id, const std::string& address) {
    change_members c;
    c.changes.push_back({what, {{id, {address, 0, 0}}}, {}});
    return order(c);
  }
  raft_errc order(const admin_command& c) {
    raft_errc heard = raft_errc::outcome_unknown;
    system_.spawn([&](caf::event_based_actor* self) {
      self->request(leader_, caf::infinite, admin_request{{}, c})
          .then([&](const admin_reply& r) { heard = r.code; },
                [](const caf::error& e) { ADD_FAILURE() << to_text(e); });
    });
    run();
    return heard;
  }
  // Makes the server answer the oldest waiting `adopt` with this peer.
  void adopted(node_id id, const caf::actor& peer) {
    peer_handles all;
    all.peers.emplace(id, caf::actor_cast<caf::strong_actor_ptr>(peer));
    caf::anon_send(server_, std::move(all));
    run();
  }

  context_ptr node_;
  std::vector<caf::actor> others_;
  caf::actor server_;
  leader_actor leader_;
};

// The address of a node changes before the server has answered with a link to the old one.
TEST_F(leader_test, links_of_a_membership_that_another_one_followed_are_not_used) {
  using kind = core::member_change::kind;
  const node_id two(2);
  const auto at_old = std::make_shared<size_t>(0), at_new = std::make_shared<size_t>(0);
  ASSERT_EQ(order(kind::add_nodes, two, "old"), raft_errc::none);
  ASSERT_EQ(order(kind::set_nodes, two, "new"), raft_errc::none);
  adopted(two, spawn(peer, at_old));
  adopted(two, spawn(peer, at_new));
  EXPECT_EQ(*at_old, 0u);
  EXPECT_GT(*at_new, 0u);
}

// So that a machine that hangs is seen to be behind.
TEST_F(leader_test, a_commit_shows_before_the_machine_applies_it) {
  EXPECT_EQ(node_->board->get().committed, log_index(2)) << "the leader's first entry";
  EXPECT_EQ(node_->board->get().applied, log_index(0));
}

// The cluster is not new, and may switch to machine version 1 on an order.
class leader_reports_test : public leader_test {
 protected:
  static constexpr core::version_offer offer{{0, 1}, true};

  leader_reports_test() : leader_test(offer, /*is_new=*/false) {}
};

TEST_F(leader_reports_test, a_follower_that_takes_a_snapshot_does_not_count_as_an_old_release) {
  const node_id two(2);
  const auto session = std::make_shared<core::session>();
  ASSERT_EQ(order(core::member_change::kind::add_nodes, two, "two"), raft_errc::none);
  adopted(two, spawn(watched_peer, session));
  caf::anon_send(leader_, applied{log_index(3)});
  const acked of_snapshot{*session, two, {}, system_.clock().now()};
  auto of_append = of_snapshot;
  of_append.report = acked::follower_report{.clock = log_time(1)};
  caf::anon_send(leader_, of_append);
  EXPECT_EQ(order(switch_version{machine_version(1)}), raft_errc::not_ready) << "an old release";

  of_append.report->versions = offer;
  caf::anon_send(leader_, of_append);
  caf::anon_send(leader_, of_snapshot);
  EXPECT_EQ(order(switch_version{machine_version(1)}), raft_errc::none);
}

// The leader runs a later release, so its cluster has a version that bars this one.
class leader_barrier_test : public leader_test {
 protected:
  static constexpr core::version_offer later{.cluster = cluster_version{999}};

  leader_barrier_test() : leader_test(later) {}
};

TEST_F(leader_barrier_test, a_learner_without_the_cluster_version_does_not_become_a_voter) {
  using kind = core::member_change::kind;
  const node_id two(2);
  const auto session = std::make_shared<core::session>();
  ASSERT_EQ(order(kind::add_nodes, two, "two"), raft_errc::none);
  adopted(two, spawn(watched_peer, session));
  acked answer{*session, two, {{}, log_index(1)}, system_.clock().now()};
  answer.report = acked::follower_report{.clock = log_time(1)};
  caf::anon_send(leader_, answer);
  const change_members promote{{{kind::add_voters, {{two, {"two"}}}, {}}}};
  std::optional<admin_reply> reply;
  others_.push_back(system_.spawn([&](caf::event_based_actor* self) {
    self->request(leader_, caf::infinite, admin_request{{}, promote, std::chrono::milliseconds(10)})
        .then([&](const admin_reply& r) { reply = r; }, [](const caf::error&) {});
  }));
  ASSERT_TRUE(run_until([&] { return reply.has_value(); }));
  EXPECT_EQ(reply->why, "the new quorum needs node 2, which does not support cluster version 999");
}

}  // namespace
}  // namespace troupe
