// Time, outputs, calls and clients. testing/bank has them under faults.
#include "actors/programs/effects/effects.h"

#include <numeric>

#include "actors/programs/description/own_request.h"
#include "actors/programs/sessions/reply_queue.h"
#include "actors/protocol/state/machine_steps.h"
#include "actors/replicated/cluster_fixture.h"

namespace office {

template <int Tag>
struct number {
  int64_t n = 0;

  friend auto inspect(auto& f, number& m) { return TROUPE_FIELDS(f, m.n); }
};
using print = number<0>;    // so many outputs
using printed = number<1>;  // an output, or a notice
using order = number<2>;    // so many calls
using ship = number<3>;     // a call
using watch = number<4>;
using ring = number<5>;
using count = number<6>;  // 0: responses, 1: shipments, 2: clients that are gone, 3: the time
using note_time = number<7>;

struct desk {
  using messages = troupe::types<print, order, ship, watch, ring, count, note_time>;
  using outputs = troupe::types<printed>;
  using responses = troupe::types<troupe::response<ship, int64_t>>;
  using notices = troupe::types<printed>;
  using effects = troupe::effects<desk>;
  static constexpr bool outputs_have_life = true;
  static constexpr size_t outputs_in_flight = 50;
  int64_t settled = 0, shipped = 0, gone = 0, time = 0;
  std::set<troupe::client> watchers, all_watchers;

  static int64_t on(const print& m, effects& fx) {
    for (int64_t n = 1; n <= m.n; ++n) fx.send(printed{n});
    return m.n;
  }
  static int64_t on(const order& m, effects& fx) {
    for (int64_t n = 1; n <= m.n; ++n) fx.call("store", ship{n});
    return m.n;
  }
  int64_t on(const ship& /*m*/) { return ++shipped; }
  // It counts only while each call was handled once, and all of them in order.
  void on(const troupe::response<ship, int64_t>& r) {
    if (r.request.n == settled + 1 && r.result == settled + 1) ++settled;
  }
  void on(const watch& /*m*/, effects& fx) {
    all_watchers.insert(fx.sender());
    if (fx.monitor(fx.sender())) watchers.insert(fx.sender());
  }
  int64_t on(const ring& m, effects& fx) {
    for (const auto& who : watchers) fx.send(who, printed{m.n});
    return std::ssize(watchers);
  }
  void on(const troupe::client_down& m) {
    ++gone;
    watchers.erase(m.who);
  }
  int64_t on(const note_time& /*m*/, effects& fx) {
    return time = static_cast<int64_t>(fx.now().value);
  }
  int64_t on(const count& m) const {
    return std::array{settled, shipped, gone, time, std::ssize(all_watchers)}.at(m.n);
  }

  friend auto inspect(auto& f, desk& d) {
    return TROUPE_FIELDS(f, d.settled, d.shipped, d.gone, d.time, d.watchers, d.all_watchers);
  }
};

// A call that is nested so deeply, for a result of so many bytes.
struct fetch {
  int64_t bytes = 0;
  std::vector<fetch> inner = {};

  friend auto inspect(auto& f, fetch& m) {
    if (m.bytes < 0) throw std::invalid_argument("negative");
    return TROUPE_FIELDS(f, m.bytes, m.inner);
  }
};

struct archive {
  using messages = troupe::types<order, fetch, count>;
  using responses = troupe::types<troupe::response<fetch, std::string>>;
  int64_t handled = 0, results = 0, lost = 0;

  // To two names of the same actor.
  static int64_t on(const order& m, troupe::effects<archive>& fx) {
    fetch deepest{m.n};
    for (int depth = 2; depth < troupe::codec::max_message_depth; depth += 2)
      deepest = {m.n, {deepest}};
    int64_t made = 0;
    for (const auto* name : {"b", "a", "b", "a"}) made += fx.call(name, deepest) != 0 ? 1 : 0;
    return made;
  }
  std::string on(const fetch& m) {
    ++handled;
    return std::string(m.bytes, 'x');
  }
  void on(const troupe::response<fetch, std::string>& r) {
    results += r.result ? 1 : 0;
    lost += r.is_result_lost ? 1 : 0;
  }
  int64_t on(const count& m) const { return std::array{handled, results, lost}.at(m.n); }

  friend auto inspect(auto& f, archive& a) {
    return TROUPE_FIELDS(f, a.handled, a.results, a.lost);
  }
};

// Its handler answers each response with an error.
struct complainer {
  using messages = troupe::types<order, count>;
  using responses = troupe::types<troupe::response<ship, int64_t>>;
  int64_t settled = 0;

  static void on(const order& m, troupe::effects<complainer>& fx) { fx.call("store", ship{m.n}); }
  caf::expected<int64_t> on(const troupe::response<ship, int64_t>& /*r*/) {
    ++settled;
    return make_error(caf::sec::runtime_error);
  }
  int64_t on(const count& /*m*/) const { return settled; }

  friend auto inspect(auto& f, complainer& c) { return TROUPE_FIELDS(f, c.settled); }
};

}  // namespace office

TROUPE_MESSAGE_TYPES(270, office::print, office::printed, office::order, office::ship,
                     office::watch, office::ring, office::count, office::note_time, office::fetch);

namespace troupe {
namespace {

using namespace std::chrono_literals;

class effects_test : public actor_cluster_test {
 protected:
  using desk = office::desk;
  static constexpr office::count settled{0}, shipped{1}, gone{2}, all_watchers{4};

  // It answers each output after 10 ms.
  caf::actor slow_receiver() {
    return keep(system_.spawn([this](caf::event_based_actor* self) -> caf::behavior {
      auto open = std::make_shared<std::deque<caf::response_promise>>();
      return {[this, self, open](uint64_t life, uint64_t id, const office::printed& m) {
                lives_.insert(life);
                output_ids_.insert(id);
                outputs_.push_back(m.n);
                self->delayed_send(self, 10ms, caf::tick_atom_v);
                return open->emplace_back(self->make_response_promise());
              },
              [open](caf::tick_atom) {
                open->front().deliver(caf::message());
                open->pop_front();
              }};
    }));
  }
  // It adds each notice to `heard_`, and -1 when it counts as gone.
  caf::actor watcher(const replicated<desk>& at) {
    return keep(system_.spawn([this, at](caf::event_based_actor* self) -> caf::behavior {
      self->send(at, office::watch{});
      self->set_error_handler([this](const caf::error&) { heard_.push_back(-1); });
      return {[this](const office::printed& m) { heard_.push_back(m.n); }};
    }));
  }
  static size_t follower_of(cluster& c) { return c.leader().id().value % 3; }

  cluster first_, second_;
  std::vector<int64_t> outputs_, heard_;
  std::set<uint64_t> lives_, output_ids_;
  caf::actor receiver_ = slow_receiver();
};

TEST_F(effects_test, handlers_have_the_time_while_a_founder_stays_away) {
  first_.holds_elections = false;
  const auto handle = add_node<desk>(first_, receiver_);
  add_node<desk>(first_, receiver_);
  add_node<desk>(first_, receiver_);
  ASSERT_TRUE(run_until([&] { return std::ranges::all_of(first_.nodes, &raft::is_initialized); }));
  first_.nodes[2].stop();
  got(first_.nodes[0].enable_elections(true));
  EXPECT_GT(std::stoll(ask(handle, office::note_time{})), 0);
}

TEST_F(effects_test, groups_have_their_own_output_ids_though_a_founder_stays_away) {
  for (auto* group : {&first_, &second_}) {
    group->holds_elections = false;
    group->is_group = true;
    const auto handle = add_node<desk>(*group, receiver_);
    add_node<desk>(*group, receiver_);
    add_node<desk>(*group, receiver_);
    ASSERT_TRUE(
        run_until([&] { return std::ranges::all_of(group->nodes, &raft::is_initialized); }));
    group->nodes[2].stop();
    got(group->nodes[0].enable_elections(true));
    EXPECT_EQ(ask(handle, office::print{2}), "2");
  }
  pass(1s);
  EXPECT_EQ(output_ids_.size(), 4U);
  EXPECT_EQ(lives_.size(), 2U);
}

TEST_F(effects_test, outputs_are_pipelined_and_come_in_order) {
  EXPECT_EQ(ask(add_nodes<desk>(first_, receiver_)[0], office::print{2000}), "2000");
  pass(1s);
  std::vector<int64_t> all(2000);
  std::iota(all.begin(), all.end(), 1);
  EXPECT_EQ(outputs_, all);
}

TEST_F(effects_test, a_receiver_that_needs_longer_than_the_first_timeout_gets_on) {
  // It works on one output at a time, for 12 s.
  const auto receiver = keep(system_.spawn([this](caf::event_based_actor* self) -> caf::behavior {
    auto open = std::make_shared<std::deque<caf::response_promise>>();
    return {[this, self, open](uint64_t /*life*/, uint64_t /*id*/, const office::printed& m) {
              outputs_.push_back(m.n);
              if (open->empty()) self->delayed_send(self, 12s, caf::tick_atom_v);
              return open->emplace_back(self->make_response_promise());
            },
            [self, open](caf::tick_atom) {
              open->front().deliver(caf::message());
              open->pop_front();
              if (!open->empty()) self->delayed_send(self, 12s, caf::tick_atom_v);
            }};
  }));
  const auto handle = add_nodes<desk>(first_, receiver)[0];
  ask(handle, office::print{1});
  pass(25s);
  ask(handle, office::print{2});
  pass(35s);
  EXPECT_EQ(outputs_, (std::vector<int64_t>{1, 1, 1, 2, 2}));
}

TEST_F(effects_test, a_dead_receiver_is_reported_until_the_node_stops_leading) {
  caf::anon_send_exit(receiver_, caf::exit_reason::kill);
  ask(add_nodes<desk>(first_, receiver_)[0], office::print{1});
  pass(3s);
  auto& old = first_.leader();
  EXPECT_TRUE(old.metrics().machine.problem.starts_with("outputs are not delivered: "));
  ASSERT_EQ(got(old.order(transfer{})).code, raft_errc::none);
  pass(1s);
  EXPECT_EQ(old.metrics().machine.problem, "");
}

TEST_F(effects_test, calls_take_effect_once_and_in_order_across_failovers_of_both_actors) {
  const auto callers = add_nodes<desk>(first_, receiver_);
  const auto stores = add_nodes<desk>(second_, receiver_);
  const auto &caller = callers[follower_of(first_)], &store = stores[follower_of(second_)];
  for (const auto& node : first_.nodes)
    ASSERT_EQ(add_call_target(node, "store", store), absl::OkStatus());
  const auto before = second_.leader().metrics().applied;
  caf::anon_send(caller, office::order{5000});
  // The target has applied the first batch, and the caller has no response yet.
  while (second_.leader().metrics().applied == before)
    if (time_.has_job())
      time_.run_once();
    else
      time_.trigger_timeout();
  first_.leader().stop();
  second_.leader().stop();
  pass(10s);
  EXPECT_EQ(ask(caller, settled), "5000");
  EXPECT_EQ(ask(store, shipped), "5000");
}

TEST_F(effects_test, each_call_and_response_of_a_batch_counts_as_progress_of_the_machine) {
  const auto caller = add_nodes<desk>(first_, receiver_)[0];
  const auto store = add_nodes<desk>(second_, receiver_)[0];
  for (const auto& node : first_.nodes)
    ASSERT_EQ(add_call_target(node, "store", store), absl::OkStatus());
  ask(caller, office::order{1000});
  pass(1s);
  ASSERT_EQ(ask(caller, settled), "1000");
  for (auto* of : {&first_, &second_})
    EXPECT_GE(of->leader().extension<machine_steps>().count(), 1000U);
}

TEST_F(effects_test, a_call_leaves_at_once_however_long_a_busy_actor_has_made_none) {
  const auto caller = add_nodes<desk>(first_, receiver_)[0];
  const auto store = add_nodes<desk>(second_, receiver_)[0];
  for (const auto& node : first_.nodes)
    ASSERT_EQ(add_call_target(node, "store", store), absl::OkStatus());
  ask(caller, office::order{1});
  for (int i = 0; i < 1000; ++i) {
    pass(5ms);
    ask(caller, office::order{0});
  }
  const auto began = now();
  ask(caller, office::order{1});
  run();
  EXPECT_EQ(ask(store, shipped), "2");
  EXPECT_LT(now() - began, 1ms);
}

TEST_F(effects_test, the_error_of_a_responses_handler_delays_no_later_call) {
  const auto caller = add_nodes<office::complainer>(first_)[0];
  const auto store = add_nodes<desk>(second_, receiver_)[0];
  for (const auto& node : first_.nodes)
    ASSERT_EQ(add_call_target(node, "store", store), absl::OkStatus());
  ask(caller, office::order{1});
  pass(1s);
  for (const auto* expected : {"2", "3"}) {
    ask(caller, office::order{1});
    pass(5ms);
    EXPECT_EQ(ask(caller, settled), expected);
  }
}

TEST_F(effects_test, calls_to_an_unknown_target_are_reported_and_wait_for_it) {
  const auto callers = add_nodes<desk>(first_, receiver_);
  ask(callers[0], office::order{3});
  pass(3s);
  EXPECT_TRUE(first_.leader().metrics().machine.problem.starts_with("calls to store are not"));
  ASSERT_EQ(add_call_target(first_.leader(), "store", callers[0]), absl::OkStatus());
  pass(1s);
  EXPECT_EQ(ask(callers[0], settled), "3");
  EXPECT_EQ(first_.leader().metrics().machine.problem, "");
}

TEST_F(effects_test, each_call_gets_a_response_whatever_its_depth_its_result_and_the_targets_name) {
  const auto archive = add_nodes<office::archive>(first_)[0];
  for (const auto* name : {"a", "b"})
    ASSERT_EQ(add_call_target(first_.leader(), name, archive), absl::OkStatus());
  for (const int64_t bytes : {9 << 20, 1}) EXPECT_EQ(ask(archive, office::order{bytes}), "4");
  pass(1s);
  for (const auto& [counter, expected] : {std::pair(0, "8"), {1, "4"}, {2, "4"}})
    EXPECT_EQ(ask(archive, office::count{counter}), expected);
}

TEST_F(effects_test, a_message_whose_inspect_throws_is_refused) {
  const auto archive = add_nodes<office::archive>(first_)[0];
  EXPECT_EQ(ask(archive, office::fetch{-1}), "raft: invalid");
  EXPECT_EQ(ask(archive, office::count{0}), "0");
}

TEST_F(effects_test, a_client_gets_its_notices_across_a_failover_and_its_exit_is_handled_once) {
  const auto desks = add_nodes<desk>(first_, receiver_);
  const auto& handle = desks[follower_of(first_)];
  const auto client = watcher(handle);
  pass(1s);
  EXPECT_EQ(ask(handle, office::ring{1}), "1");
  first_.leader().stop();
  EXPECT_EQ(ask(handle, office::ring{2}), "1");
  pass(1min);
  EXPECT_EQ(heard_, (std::vector<int64_t>{1, 2}));
  EXPECT_EQ(ask(handle, gone), "0");
  caf::anon_send_exit(client, caf::exit_reason::kill);
  pass(100ms);
  EXPECT_EQ(ask(handle, gone), "1");
  pass(1min);
  EXPECT_EQ(ask(handle, gone), "1");
}

TEST_F(effects_test, the_last_write_of_a_client_that_exits_is_still_that_clients) {
  const auto desks = add_nodes<desk>(first_, receiver_);
  const auto& handle = desks[follower_of(first_)];
  const auto client = watcher(handle);
  pass(1s);
  // Without a leader the second bundle waits for the first, and the front sleeps meanwhile.
  first_.leader().stop();
  for (int bundle = 0; bundle < 2; ++bundle) {
    caf::anon_send(handle, office::ship{});
    run();
  }
  compat::enqueue(caf::actor_cast<caf::strong_actor_ptr>(handle),
                  caf::actor_cast<caf::strong_actor_ptr>(client), caf::make_message_id(),
                  office::watch{}, nullptr);
  caf::anon_send_exit(client, caf::exit_reason::kill);
  pass(1min);
  EXPECT_EQ(ask(handle, all_watchers), "1");
}

TEST_F(effects_test, the_clients_of_a_process_that_has_ended_are_gone_after_the_timeout) {
  const auto desks = add_nodes<desk>(first_, receiver_);
  const auto& survivor = desks[first_.leader().id().value - 1];
  watcher(desks[follower_of(first_)]);
  pass(1s);
  first_.nodes[follower_of(first_)].stop();
  pass(8s);
  EXPECT_EQ(ask(survivor, gone), "0");
  pass(2s);
  EXPECT_EQ(ask(survivor, gone), "1");
}

TEST_F(effects_test, a_client_that_is_cut_off_is_told_before_the_timeout) {
  const auto desks = add_nodes<desk>(first_, receiver_);
  watcher(desks[0]);
  pass(1s);
  first_.nodes[1].stop();
  first_.nodes[2].stop();
  pass(7s);
  EXPECT_EQ(heard_, std::vector<int64_t>{-1});
}

TEST_F(effects_test, only_a_handle_with_stale_reads_answers_without_a_quorum) {
  const auto desks = add_nodes<desk>(first_, receiver_);
  const auto& handle = desks[follower_of(first_)];
  ask(handle, office::ship{});
  for (const auto mode : {read_mode::follower, read_mode::lease})
    EXPECT_EQ(ask(with_read_mode(handle, mode).value(), shipped), "1");
  for (auto& node : first_.nodes)
    if (node.id() != node_of(handle)->id()) node.stop();
  EXPECT_EQ(ask(with_read_mode(handle, read_mode::stale).value(), shipped), "1");
  EXPECT_TRUE(ask(handle, shipped).starts_with("raft: "));
}

TEST_F(effects_test, replies_that_take_several_turns_come_in_order_and_wait_for_no_timer) {
  const auto handle = caf::actor_cast<caf::actor>(add_nodes<office::archive>(first_)[0]);
  std::vector<size_t> sent(5 * reply_queue::replies_per_slice), answered;
  std::iota(sent.begin(), sent.end(), 0);
  std::set<instant> times;
  keep(system_.spawn([&](caf::event_based_actor* self) {
    for (const auto i : sent)
      self->request(handle, caf::infinite, office::count{0})
          .then(
              [&, i](int64_t) {
                answered.push_back(i);
                times.insert(now());
              },
              [](const caf::error& e) { ADD_FAILURE() << to_text(e); });
  }));
  ASSERT_TRUE(run_until([&] { return answered.size() == sent.size(); }));
  EXPECT_EQ(answered, sent);
  EXPECT_EQ(times.size(), 1U);
}

TEST_F(effects_test, a_leader_only_actor_that_fails_is_spawned_again) {
  add_nodes<desk>(first_, receiver_);
  std::vector<caf::actor> spawned;
  first_.leader().spawn_while_leading([&](caf::event_based_actor* self, uint64_t) -> caf::behavior {
    spawned.emplace_back(self);
    return {[self](int) { self->quit(caf::sec::runtime_error); }};
  });
  ASSERT_TRUE(run_until([&] { return !spawned.empty(); }));
  caf::anon_send(spawned[0], 1);
  pass(1min);
  EXPECT_EQ(spawned.size(), 2U);
}

TEST_F(effects_test, no_report_of_a_problem_erases_another_or_outlives_its_cause) {
  caf::anon_send_exit(receiver_, caf::exit_reason::kill);
  const auto handle = add_nodes<desk>(first_, receiver_)[0];
  auto& leader = first_.leader();
  leader.report_problem("no tea");
  ask(handle, office::order{3});
  ask(handle, office::print{1});
  pass(3s);
  const auto reports = [&](const char* text) {
    return leader.metrics().machine.problem.find(text) != std::string::npos;
  };
  EXPECT_TRUE(reports("no tea") && reports("calls to store") && reports("outputs are not"));
  const auto failed = got(leader.write(bytes_of({own_request::fail_calls{}, "store"})));
  EXPECT_EQ(value_in_result<uint64_t>(failed.result), 3U);
  pass(1s);
  EXPECT_TRUE(reports("no tea") && !reports("calls to store") && reports("outputs are not"));
}

TEST_F(effects_test, a_client_that_nobody_else_keeps_lives_exactly_while_it_is_monitored) {
  const auto handle = add_nodes<desk>(first_, receiver_)[0];
  const auto spawn_sender = [&](auto message) {
    return system_
        .spawn([this, handle, message](caf::event_based_actor* self) -> caf::behavior {
          self->send(handle, message);
          return {[this](const office::printed& m) { heard_.push_back(m.n); }, [](int64_t) {}};
        })
        .address();
  };
  const auto monitored = spawn_sender(office::watch{}), other = spawn_sender(office::ship{});
  pass(1s);
  EXPECT_EQ(ask(handle, office::ring{5}), "1");
  pass(1s);
  EXPECT_EQ(heard_, std::vector<int64_t>{5});
  EXPECT_FALSE(caf::actor_cast<caf::actor>(other));
  caf::anon_send_exit(caf::actor_cast<caf::actor>(monitored), caf::exit_reason::kill);
}

}  // namespace
}  // namespace troupe
