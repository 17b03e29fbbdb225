// Rules of the edge, with a server that the test provides, in virtual time.
#include "actors/protocol/edge/edge.h"

#include <deque>
#include <functional>
#include <optional>

#include <gtest/gtest.h>

#include "actors/protocol/edge/herald.h"
#include "actors/protocol/edge/node_parts.h"
#include "actors/protocol/edge/watchdog.h"
#include "actors/protocol/handle/raft_fixture.h"
#include "actors/runtime/compat/proxy.h"
#include "caf/actor_config.hpp"
#include "caf/event_based_actor.hpp"
#include "caf/make_actor.hpp"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {
namespace {

using namespace std::chrono_literals;

// Never sends `committed`. Answers each write with `results` results at index 7 and each read at 9,
// both after a second.
caf::behavior server(caf::event_based_actor* self, int results,
                     std::shared_ptr<std::vector<duration>> proposals) {
  const auto due = std::make_shared<std::deque<std::function<void()>>>();
  const auto late = [=](request_id id, log_index at, const frames& with) {
    auto promise = self->make_response_promise();
    due->push_back([=]() mutable { promise.deliver(outcome{id, raft_errc::none, {}, at, with}); });
    self->delayed_send(self, 1s, tick{});
    return promise;
  };
  return {
      [=](const propose& m) {
        proposals->push_back(m.patience);
        return late(m.id, log_index(7), commands(results));
      },
      [=](const read& m) { return late(m.id, log_index(9), {}); },
      [=](const tick&) {
        due->front()();
        due->pop_front();
      },
  };
}

class edge_test : public virtual_raft_test {
 protected:
  raft node_of(int results) {
    const auto fake = system_.spawn(server, results, proposals_);
    const auto to = caf::actor_cast<server_actor>(fake);
    const auto edge = system_.spawn(as_actor<troupe::edge>,
                                    edge::options{inputs_, to, node_id(1), board_, {fake}});
    system_.spawn(as_actor<troupe::herald>, herald::options{board_, {fake}});
    return handle_of(to, edge, {});
  }
  raft handle_of(const server_actor& to, const edge_actor& edge, const caf::actor_addr& watchdog) {
    return make_handle(std::unique_ptr<node_parts>(
        new node_parts{&system_, node_id(1), {}, to, edge, {}, watchdog, inputs_, board_}));
  }

  std::shared_ptr<intakes> inputs_ = std::make_shared<intakes>();
  std::shared_ptr<observed> board_ = std::make_shared<observed>();
  // How long the edge waits for each.
  std::shared_ptr<std::vector<duration>> proposals_ = std::make_shared<std::vector<duration>>();
};

TEST_F(edge_test, calls_that_no_edge_takes_time_out_in_time_behind_one_with_a_far_deadline) {
  const auto fake = system_.spawn(server, 1, proposals_);
  const auto dog = system_.spawn(as_actor<watchdog>, watchdog::options{inputs_, board_, {fake}});
  auto node = handle_of({}, {}, dog.address());
  const auto began = now();
  auto far = node.write("x", {.deadline = 10s});
  run();
  EXPECT_EQ(got(node.write("y", {.deadline = 100ms})).code, raft_errc::busy);
  EXPECT_GE(now() - began, 100ms);
  EXPECT_LE(now() - began, 140ms);
  EXPECT_EQ(got(std::move(far)).code, raft_errc::busy);
  EXPECT_GE(now() - began, 10s);
  EXPECT_LE(now() - began, 10'200ms);
  caf::anon_send_exit(fake, caf::exit_reason::user_shutdown);
}

TEST_F(edge_test, a_commit_that_nobody_told_of_is_told_with_the_outcome) {
  auto node = node_of(2);
  std::string told;
  const auto add = [&](char what) {
    return [&told, what](const log_id& i) { told += what + std::to_string(i.index.value) + " "; };
  };
  node.write("a", {.on_commit = add('a')});
  auto last = node.write("b", {.on_commit = add('b')});
  EXPECT_EQ(got(std::move(last)).index, log_index(7));
  EXPECT_EQ(told, "a6 b7 ");
}

TEST_F(edge_test, a_write_goes_straight_to_the_own_leader_unless_it_could_overtake_a_request) {
  auto node = node_of(1);
  const auto at_leader = std::make_shared<std::vector<duration>>();
  const auto leader = system_.spawn(server, 1, at_leader);
  auto first = node.write("a", {.deadline = 10s});
  run();
  board_->post_leader(leader.address());
  got(node.write("b", {.deadline = 20s}));
  got(std::move(first));
  got(node.write("c", {.deadline = 30s}));
  board_->post_leader({});
  got(node.write("d", {.deadline = 40s}));
  EXPECT_EQ(*proposals_, (std::vector<duration>{10s, 20s, 40s}));
  EXPECT_EQ(*at_leader, std::vector<duration>{30s});
}

TEST_F(edge_test, a_write_does_not_overtake_one_that_timed_out_at_the_server) {
  auto node = node_of(1);
  EXPECT_EQ(got(node.write("a", {.deadline = 100ms})).code, raft_errc::outcome_unknown);
  const auto at_leader = std::make_shared<std::vector<duration>>();
  const auto leader = system_.spawn(server, 1, at_leader);
  board_->post_leader(leader.address());
  got(node.write("b", {.deadline = 20s}));
  got(node.write("c", {.deadline = 30s}));
  EXPECT_EQ(*proposals_, (std::vector<duration>{100ms, 20s}));
  EXPECT_EQ(*at_leader, std::vector<duration>{30s});
}

TEST_F(edge_test, a_write_says_how_long_it_is_waited_for) {
  auto node = node_of(1);
  got(node.write("a", {.deadline = 20min}));
  EXPECT_EQ(*proposals_, std::vector<duration>{20min});
}

TEST_F(edge_test, an_answer_that_does_not_fit_is_unknown) {
  auto node = node_of(3);
  auto first = node.write("a");
  EXPECT_EQ(got(node.write("b")).code, raft_errc::outcome_unknown);
  EXPECT_EQ(got(std::move(first)).code, raft_errc::outcome_unknown);
}

TEST_F(edge_test, few_messages_are_under_way_and_the_next_one_grows) {
  auto node = node_of(1);
  std::vector<std::future<reply>> sent;
  for (int i = 0; i < 10; ++i) {
    sent.push_back(node.write("add"));
    run();
  }
  EXPECT_EQ(proposals_->size(), 4u);
  got(std::move(sent.front()));
  run();
  EXPECT_EQ(proposals_->size(), 5u) << "all that waited is one message";
}

TEST_F(edge_test, the_deadline_of_ensure_linearizable_is_for_both_of_its_steps) {
  auto node = node_of(1);
  const auto begin = now();
  EXPECT_EQ(got(node.ensure_linearizable(3s)).code, raft_errc::outcome_unknown);
  EXPECT_EQ(now(), begin + 3s);
  auto waiting = node.ensure_linearizable(3s);
  board_->post([](metrics& m) { m.applied = log_index(9); });
  EXPECT_EQ(got(std::move(waiting)).value, log_index(9));
}

// -- the last handle ------------------------------------------------------------------------------

// Works inside the `send` that wakes it. To the caller that is an edge on another thread which is
// done before the caller goes on.
class immediate_edge final : public compat::proxy {
 public:
  immediate_edge(caf::actor_config& config, std::function<void()> on_wake)
      : compat::proxy(config), on_wake_(std::move(on_wake)) {}

 private:
  void forward(caf::strong_actor_ptr, caf::message_id, caf::message, compat::context*) override {
    on_wake_();
  }

  std::function<void()> on_wake_;
};

// Each call gets a callback that drops the only handle. The call uses the handle's parts after it
// has woken the edge, so they must last until it returns, and no longer.
TEST_F(edge_test, a_callback_may_drop_the_last_handle_before_its_call_has_returned) {
  std::optional<raft> node;
  std::weak_ptr<int> parts;
  const auto on_wake = [&] {
    for (edge_intake* in : {&inputs_->writes, &inputs_->reads})
      if (auto load = in->take())
        answer_load(*load, {{}, raft_errc::none, {}, log_index(7), commands(1)}, true);
    EXPECT_FALSE(node) << "the callback has not run";
    EXPECT_FALSE(parts.expired()) << "the parts were freed under the call";
  };
  caf::actor_config settings;
  const auto to = caf::make_actor<immediate_edge, caf::strong_actor_ptr>(
      system_.next_actor_id(), system_.node(), &system_, settings, on_wake);

  const auto drop = [&](const auto&) { node.reset(); };
  const std::pair<const char*, std::function<void()>> calls[] = {
      {"write", [&] { node->write("x", drop); }},
      {"write, on_commit", [&] { node->write("x", write_options{.on_commit = drop}); }},
      {"write_many", [&] { node->write_many(commands(1), drop); }},
      {"write_many, on_commit",
       [&] { node->write_many(commands(1), write_options{.on_commit = drop}); }},
      {"read", [&] { node->read("x", drop); }},
  };
  for (const auto& [name, call] : calls) {
    SCOPED_TRACE(name);
    node = handle_of({}, caf::actor_cast<edge_actor>(to), {});
    // An extension lives as long as the parts.
    parts = node->extension<std::shared_ptr<int>>() = std::make_shared<int>();
    call();
    EXPECT_TRUE(parts.expired());
  }
}

}  // namespace
}  // namespace troupe
