// The fixture of the written scenes: a test says what fails when, and the judges watch.
#pragma once

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>
#include <string>

#include <gtest/gtest.h>

#include "caf/event_based_actor.hpp"
#include "proto/trace.h"
#include "testing/groups/placement_plan.h"

namespace troupe::sim {

using namespace std::chrono_literals;

class scene : public ::testing::Test {
 protected:
  // Empty until the answer comes; an error has only a code.
  template <class Reply>
  struct answer {
    bool came = false;
    raft_errc error = raft_errc::none;
    Reply reply;
  };
  template <class Reply>
  using pending = std::shared_ptr<answer<Reply>>;

  static constexpr node_id n1{1}, n2{2}, n3{3}, n4{4};

  scene() {
    trace::verbosity = static_cast<int>(trace::level::error);
    options_.hosts = true;
  }
  void TearDown() override {
    for (const auto& g : all().groups()) all().check(g);
    EXPECT_EQ(all().failure(), "");
  }

  cluster& all() { return *cluster_; }
  host_site& at(node_id id) { return all().host_at(id); }
  group& g(size_t number = 0) { return plans_.at(number).of(); }
  node_id leader(size_t number = 0) { return all().leader_of(g(number)); }
  // The two other hosts of the first three.
  static std::pair<node_id, node_id> others(node_id than) {
    return {than == n1 ? n2 : n1, than == n3 ? n2 : n3};
  }
  replica& replica_on(node_id id, size_t number = 0) {
    auto* r = all().replica_of(g(number), id);
    if (r == nullptr) throw std::logic_error("the replica does not run");
    return *r;
  }
  size_t led_by(node_id id) {
    return std::ranges::count(all().groups(), id,
                              [&](const group& one) { return all().leader_of(one); });
  }
  uint64_t elections() {
    uint64_t sum = 0;
    for (const auto& one : all().groups()) sum += one.rules.elections();
    return sum;
  }

  // -- setting up --

  void start_hosts() {
    cluster_ = std::make_unique<cluster>(scheduler_, net_, chance_, options_);
    for (const auto id : all().ids()) at(id).start();
  }
  // On the first three hosts. They sleep afterwards.
  void create_groups(size_t count) {
    while (count-- > 0)
      plans_.emplace_back(all(), "g" + std::to_string(plans_.size()), std::set{n1, n2, n3})
          .pursue();
    ASSERT_TRUE(all_sleep_within(10s));
  }
  void begin(size_t groups = 1) {
    start_hosts();
    create_groups(groups);
  }

  // -- faults --

  void cut(node_id a, node_id b) {
    all().net().cut(a, b);
    all().net().cut(b, a);
  }
  void isolate(node_id id) {
    for (const auto other : all().ids()) cut(id, other);
  }
  void restart(node_id id) { at(id).start(); }

  // -- time --

  void run_for(duration time) {
    for (const auto end = all().now() + time; all().now() < end;) all().step(end);
  }
  template <class Condition>
  bool within(duration time, Condition holds) {
    for (const auto end = all().now() + time; !holds(); run_for(5ms))
      if (all().now() >= end) return false;
    return true;
  }
  ::testing::AssertionResult all_sleep_within(duration time) {
    std::string why;
    const auto rests = [&](const placement_plan& plan) {
      return plan.is_removed() || (why = all().why_restless(plan.of())).empty();
    };
    if (within(time, [&] { return std::ranges::all_of(plans_, rests); }))
      return ::testing::AssertionSuccess();
    return ::testing::AssertionFailure() << why;
  }
  bool carry_out(placement_plan& plan) {
    return within(10s, [&] {
      plan.pursue();
      return plan.is_done();
    });
  }

  // -- messages --

  // Shows each message of this type when it is sent. Replaces the last witness.
  template <class Message, class Witness>
  void watch(Witness witness) {
    all().net().watch_for<Message>(std::move(witness));
  }

  template <class Reply, class Request>
  pending<Reply> send(const peer_actor& to, Request m,
                      std::function<void(const answer<Reply>&)> then = nullptr) {
    auto got = std::make_shared<answer<Reply>>();
    const auto finish = [got, then](answer<Reply> a) {
      *got = std::move(a);
      if (then) then(*got);
    };
    all().keep(all().system().spawn([=](caf::event_based_actor* self) {
      self->request(to, 10s, m)
          .then(
              [=](const Reply& r) {
                finish({true, raft_errc::none, r});
              },
              [=](const caf::error& e) {
                finish({true, code_of(e, raft_errc::outcome_unknown), {}});
              });
    }));
    return got;
  }
  template <class Reply>
  answer<Reply> await(const pending<Reply>& p) {
    within(11s, [&] { return p->came; });
    return *p;
  }

  // -- clients --

  template <class Request>
  pending<outcome> operate(node_id to, group& of, oracle::operation op, Request m) {
    m.id = request_id(op);
    return send<outcome>(all().door(of, to), std::move(m), [&of, op](const answer<outcome>& a) {
      const outcome unknown{{}, raft_errc::outcome_unknown, {}, {}, {}};
      of.truth.end(op, a.error == raft_errc::none ? a.reply : unknown);
    });
  }
  pending<outcome> begin_write(node_id to, size_t number = 0, size_t bytes = 10) {
    const auto op = g(number).truth.begin_write(1);
    propose m;
    m.commands.add(encode_command(g(number).truth.commands_of(op).front(), bytes));
    return operate(to, g(number), op, std::move(m));
  }
  pending<outcome> begin_read(node_id to, read_mode mode, size_t number = 0) {
    read m{{}, {}, mode};
    m.queries.add("list");
    return operate(to, g(number), g(number).truth.begin_read(mode), std::move(m));
  }
  // These reads keep the first groups awake, and cause no request while the lease lasts.
  void read_leases_for(duration time, size_t count) {
    for (const auto end = all().now() + time; all().now() < end; run_for(50ms))
      for (size_t i = 0; i < count; ++i) begin_read(leader(i), read_mode::lease, i);
  }
  bool succeeds(const pending<outcome>& p) {
    const auto a = await(p);
    return a.came && a.error == raft_errc::none && a.reply.code == raft_errc::none;
  }
  bool write(node_id to, size_t number = 0, size_t bytes = 10) {
    return succeeds(begin_write(to, number, bytes));
  }

  cluster_options options_;
  std::deque<placement_plan> plans_;

 private:
  dice chance_{45};
  scheduler scheduler_{chance_};
  network net_{chance_, [this](node_id id, group_id g) { return all().judge_of(id, g); }};
  std::unique_ptr<cluster> cluster_;
};

}  // namespace troupe::sim
