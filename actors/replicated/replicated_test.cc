// Replicated actors in virtual time. testing/bank has them under faults.
#include "actors/replicated.h"

#include "actors/programs/sessions/front.h"
#include "actors/protocol/handle/raft_fixture.h"
#include "actors/replicated/actor_machine.h"
#include "actors/replicated/protobuf.h"
#include "troupe/proto/wire.pb.h"

namespace shop {

using namespace std::chrono_literals;

struct buy {
  std::string item;
  int count = 0;
};
struct stock_of {
  std::string item;
};
struct reserve {};
struct release {};
struct lapse {};
template <class Inspector>
auto inspect(Inspector& f, buy& m) {
  using namespace troupe::compat;
  return result<Inspector>(apply(f, m.item, m.count) &&
                           !(is_loading<Inspector> && m.item == "unreadable"));
}
auto inspect(auto& f, stock_of& m) { return troupe::fields(f, m.item); }
auto inspect(auto& f, reserve& /*m*/) { return troupe::fields(f); }
auto inspect(auto& f, release& /*m*/) { return troupe::fields(f); }
auto inspect(auto& f, lapse& /*m*/) { return troupe::fields(f); }

struct store {
  using messages = troupe::types<buy, stock_of, reserve, release, troupe::proto::Hello>;
  using timers = troupe::types<lapse>;
  std::map<std::string, int> stock;
  uint64_t timer = 0;

  caf::expected<int> on(const buy& m) {
    if (m.count < 0) return make_error(caf::sec::invalid_argument, std::string("negative"));
    return stock[m.item] += m.count;
  }
  int on(const stock_of& m) const { return stock.at(m.item); }
  void on(const reserve& /*m*/, troupe::effects<store>& fx) { timer = fx.after(1min, lapse{}); }
  bool on(const release& /*m*/, troupe::effects<store>& fx) {
    return fx.cancel(std::exchange(timer, 0));
  }
  void on(const lapse& /*m*/) { ++stock["lapsed"]; }
  troupe::proto::Hello on(troupe::proto::Hello m) {
    m.set_to(++stock[m.refusal()]);
    return m;
  }
};
auto inspect(auto& f, store& s) { return troupe::fields(f, s.stock, s.timer); }

// A later version of the program: one message is renamed, the order is another, and it streams.
struct purchase : buy {
  static constexpr std::string_view log_name = "shop::buy";
};
auto inspect(auto& f, purchase& m) { return inspect(f, static_cast<buy&>(m)); }
struct later_store {
  using messages = troupe::types<stock_of, purchase>;
  std::map<std::string, int> stock;

  int on(const stock_of& m) const { return stock.at(m.item); }
  int on(const purchase& m) { return stock[m.item] += m.count; }
  std::unique_ptr<troupe::snapshot_source> begin_snapshot() const {
    return troupe::with_section("STREAMED", troupe::codec::encode(stock), nullptr);
  }
  absl::Status restore(troupe::snapshot_source& from) {
    const auto bytes = troupe::section_reader(from).take("STREAMED").value().value_or("");
    return troupe::codec::reader(bytes).get_all(stock) ? absl::OkStatus() : absl::DataLossError("");
  }
};

}  // namespace shop

TROUPE_MESSAGE_TYPES(200, shop::buy, shop::stock_of, shop::reserve, shop::release, shop::lapse,
                     shop::purchase, troupe::proto::Hello);

namespace troupe {
namespace {

using namespace std::chrono_literals;

class replicated_test : public virtual_raft_test {
 protected:
  void start_stores(duration timeout = 30s) {
    for (uint64_t id = 1; id <= 3; ++id) {
      auto o = options_of(node_id(id), network_);
      o.genesis = members_of({1, 2, 3});
      stores_.push_back(
          spawn_replicated_on<shop::store>(system_, std::move(o), nullptr, timeout).value());
      network_->add(nodes_.emplace_back(node_of(stores_.back()).value()));
    }
  }
  void TearDown() override {
    for (auto& node : nodes_) node.stop();
  }

  // The response as text, or the error.
  template <class Handle, class Message>
  std::future<std::string> send(const Handle& to, Message m) {
    const auto text = std::make_shared<std::promise<std::string>>();
    system_.spawn([=](caf::event_based_actor* self) {
      self->request(caf::actor_cast<caf::actor>(to), caf::infinite, m)
          .then([text](int n) { text->set_value(std::to_string(n)); },
                [=](const caf::error& e) { text->set_value(to_text(e)); });
    });
    return text->get_future();
  }
  template <class Reply, class Handle, class Message>
  Reply ask(const Handle& to, Message m) {
    std::promise<Reply> reply;
    system_.spawn([&](caf::event_based_actor* self) {
      self->request(to, caf::infinite, m)
          .then([&](const Reply& r) { reply.set_value(r); }, [](const caf::error&) { FAIL(); });
    });
    return got(reply.get_future());
  }
  void pass(duration time) {
    run_until([] { return false; }, time);
  }

  // The member hangs with the first write. It serves everything else, but no write while it is
  // full.
  auto start_front_with_hanging_member() {
    const auto server = nodes_[0].server();
    const auto member =
        system_.spawn([this, server](caf::event_based_actor* self) -> caf::behavior {
          return {[this, server, self](const propose& m) -> caf::result<outcome> {
                    if (held_ && is_full_) return outcome{m.id, raft_errc::read_only};
                    if (held_) return self->delegate(server, m);
                    held_ = m;
                    return caf::delegated<outcome>();
                  },
                  [server, self](const read& m) { return self->delegate(server, m); }};
        });
    return front::start(system_, {typed_state<shop::store>::describe().kinds,
                                  {caf::actor_cast<peer_actor>(member)},
                                  5s,
                                  7s});
  }
  raft_errc deliver_held_write() {
    return ask<outcome>(nodes_[0].server(), held_.value_or(propose())).code;
  }

  std::vector<replicated<shop::store>> stores_;
  std::optional<propose> held_;
  bool is_full_ = false;
};

template <class T>
std::string result_of(actor_machine& m, const T& message) {
  frames one, results;
  one.add(entry_of(message));
  m.apply(log_index(1), one, results);
  return std::string(*results.begin());
}

TEST_F(replicated_test, a_request_waits_for_the_first_election_and_any_node_reads_it) {
  start_stores();
  EXPECT_EQ(got(send(stores_[0], shop::buy{"tea", 2})), "2");
  for (const auto& store : stores_) EXPECT_EQ(got(send(store, shop::stock_of{"tea"})), "2");
}

TEST_F(replicated_test, errors_of_handlers_and_wrong_messages_reach_the_caller_alone) {
  start_stores();
  EXPECT_EQ(got(send(stores_[0], shop::buy{"tea", -1})),
            to_text(make_error(caf::sec::invalid_argument, std::string("negative"))));
  EXPECT_NE(got(send(stores_[0], shop::stock_of{"nothing"})).find("map::at"), std::string::npos);
  EXPECT_NE(got(send(stores_[0], shop::lapse{})).find("unexpected_message"), std::string::npos);
  EXPECT_EQ(got(send(stores_[0], shop::buy{std::string(33 << 20, 'x'), 1})), "raft: too large");
  EXPECT_EQ(got(send(stores_[0], shop::buy{"unreadable", 1})), "raft: invalid");
  EXPECT_TRUE(got(nodes_[0].write("bytes of no message")).ok());
  EXPECT_EQ(got(send(stores_[0], shop::buy{"tea", 1})), "1");
}

TEST_F(replicated_test, a_protobuf_message_is_a_request_and_a_response) {
  start_stores();
  proto::Hello hello;
  hello.set_refusal("tea");
  EXPECT_EQ(ask<proto::Hello>(stores_[1], hello).to(), 1U);
  EXPECT_EQ(log_name_of<proto::Hello>(), "troupe.proto.Hello");
}

TEST_F(replicated_test, a_timer_fires_in_time_under_the_next_leader_unless_it_is_cancelled) {
  start_stores();
  ASSERT_EQ(got(send(stores_[0], shop::buy{"lapsed", 0})), "0");
  caf::anon_send(stores_[0], shop::reserve{});
  pass(1s);
  EXPECT_TRUE(ask<bool>(stores_[0], shop::release{}));
  caf::anon_send(stores_[0], shop::reserve{});
  pass(1s);
  const auto& survivor = stores_[leader()->id().value % 3];
  leader()->stop();
  pass(57s);
  EXPECT_EQ(got(send(survivor, shop::stock_of{"lapsed"})), "0");
  pass(3s);
  EXPECT_EQ(got(send(survivor, shop::stock_of{"lapsed"})), "1");
  EXPECT_FALSE(ask<bool>(survivor, shop::release{}));
}

TEST_F(replicated_test, without_a_quorum_requests_are_bounded_in_bytes_and_in_time) {
  start_stores(5s);
  nodes_[1].stop();
  nodes_[2].stop();
  const auto began = now();
  auto first = send(stores_[0], shop::buy{std::string(20 << 20, 'x'), 1});
  run();
  EXPECT_EQ(got(send(stores_[0], shop::buy{std::string(20 << 20, 'x'), 1})), "raft: busy");
  EXPECT_EQ(got(std::move(first)), "raft: outcome unknown");
  EXPECT_TRUE(now() >= began + 5s && now() < began + 5100ms);
}

TEST_F(replicated_test, a_write_that_was_given_up_cannot_take_effect_after_a_later_read) {
  start_stores();
  ASSERT_EQ(got(send(stores_[0], shop::buy{"tea", 1})), "1");
  const auto client = start_front_with_hanging_member();
  EXPECT_EQ(got(send(client, shop::buy{"tea", 1})), "raft: outcome unknown");
  EXPECT_EQ(got(send(client, shop::stock_of{"tea"})), "1");
  ASSERT_EQ(deliver_held_write(), raft_errc::none);
  EXPECT_EQ(got(send(client, shop::stock_of{"tea"})), "1");
  EXPECT_EQ(got(send(client, shop::buy{"tea", 1})), "2");
}

TEST_F(replicated_test, a_full_disk_is_reported_and_lets_no_write_that_was_given_up_in_later) {
  start_stores();
  ASSERT_EQ(got(send(stores_[0], shop::buy{"tea", 1})), "1");
  is_full_ = true;
  const auto client = start_front_with_hanging_member();
  EXPECT_EQ(got(send(client, shop::buy{"tea", 1})), "raft: outcome unknown");
  EXPECT_EQ(got(send(client, shop::buy{"tea", 1})), "raft: the disk is full");
  is_full_ = false;
  EXPECT_EQ(got(send(client, shop::stock_of{"tea"})), "1");
  ASSERT_EQ(deliver_held_write(), raft_errc::none);
  EXPECT_EQ(got(send(client, shop::buy{"tea", 1})), "2");
}

class worker final : public caf::event_based_actor {
 public:
  worker(caf::actor_config& config, std::shared_ptr<std::set<uint64_t>> running, uint64_t token)
      : event_based_actor(config) {
    running->insert(token);
    attach_functor([running = std::move(running), token] { running->erase(token); });
  }
  caf::behavior make_behavior() override {
    return {[](int) {}};
  }
};

TEST_F(replicated_test, a_leader_only_actor_moves_with_the_leadership_and_gets_a_greater_token) {
  start_stores();
  const auto running = std::make_shared<std::set<uint64_t>>();
  for (auto& node : nodes_) node.spawn_while_leading<worker>(running);
  ASSERT_TRUE(run_until([&] { return !running->empty(); }));
  const auto first = *running->begin();
  ASSERT_EQ(got(leader()->order(transfer{})).code, raft_errc::none);
  EXPECT_TRUE(running->empty());
  ASSERT_TRUE(run_until([&] { return !running->empty(); }));
  EXPECT_GT(*running->begin(), first);
}

TEST_F(replicated_test, actor_and_node_exit_together) {
  start_stores();
  bool down = false;
  stores_[0]->attach_functor([&] { down = true; });
  nodes_[0].stop();
  caf::anon_send_exit(stores_[1], caf::exit_reason::user_shutdown);
  run();
  EXPECT_TRUE(down);
  EXPECT_EQ(nodes_[1].metrics().life, node_life::stopped);
}

TEST_F(replicated_test, a_session_gives_a_plain_machine_each_write_once_across_a_failover) {
  for (uint64_t id = 1; id <= 3; ++id) {
    auto o = options_of(node_id(id), network_);
    o.genesis = members_of({1, 2, 3});
    o.machine = exactly_once(o.machine);
    network_->add(nodes_.emplace_back(start_node(system_, std::move(o)).value()));
  }
  ASSERT_TRUE(run_until([&] { return leader() != nullptr; }));
  pass(1s);
  auto& old = *leader();
  const auto session = spawn_session(system_, nodes_[old.id().value % 3]);
  const auto before = old.metrics().committed;
  std::promise<outcome> first;
  system_.spawn([&](caf::event_based_actor* self) {
    self->request(session, caf::infinite, propose{request_id(5), commands(2)})
        .then([&](const outcome& o) { first.set_value(o); }, [](const caf::error&) { FAIL(); });
  });
  // Each node's log has the write, and no machine has applied it.
  const auto has_it = [&](const raft& n) { return n.metrics().last.index > before; };
  while (!std::ranges::all_of(nodes_, has_it))
    ASSERT_TRUE(time_.has_job() && (time_.run_once(), true));
  caf::anon_send_exit(old.server(), caf::exit_reason::kill);
  const auto answer = got(first.get_future());
  EXPECT_EQ(answer.id, request_id(5));
  EXPECT_EQ(std::vector<std::string>(answer.results.begin(), answer.results.end()),
            (std::vector<std::string>{"1", "2"}));
  frames question;
  question.add("");
  EXPECT_EQ(*ask<outcome>(session, read{{}, question}).results.begin(), "2");
}

// Logs hold these bytes, so they must never change.
TEST(actor_machine_test, an_entry_is_named_by_its_message_whatever_else_the_struct_has) {
  EXPECT_EQ(id_of_name("a"), 0xe40c292cU);
  EXPECT_EQ(id_of<shop::buy>(), id_of_name("shop::buy"));
  EXPECT_EQ(entry_of(shop::buy{"a", 1}, 0x01020304), "\xe7\4\3\2\1\1a\2");
  actor_machine later(typed_state<shop::later_store>::describe().make_state());
  EXPECT_EQ(result_of(later, shop::buy{"tea", 3}), std::string("\0\6", 2));
  EXPECT_THROW(result_of(later, shop::reserve{}), std::runtime_error) << "it must not diverge";
}

TEST(actor_machine_test, snapshots_keep_the_state_and_the_timers) {
  actor_machine first(typed_state<shop::store>::describe().make_state());
  actor_machine second(typed_state<shop::store>::describe().make_state());
  result_of(first, shop::reserve{});
  first.set_time(log_time(1000));
  result_of(first, shop::buy{"lapsed", 1});
  ASSERT_TRUE(second.restore(*first.begin_snapshot()).ok());
  EXPECT_EQ(second.due(), log_time(61'000)) << "it was set before the log had a time";
  second.set_time(second.due());
  EXPECT_EQ(result_of(second, shop::buy{"lapsed", 0}), std::string("\0\4", 2));
}

TEST(actor_machine_test, a_state_may_stream_its_own_snapshot) {
  actor_machine first(typed_state<shop::later_store>::describe().make_state());
  actor_machine second(typed_state<shop::later_store>::describe().make_state());
  result_of(first, shop::buy{"tea", 1});
  ASSERT_TRUE(second.restore(*first.begin_snapshot()).ok());
  EXPECT_EQ(result_of(second, shop::buy{"tea", 1}), std::string("\0\4", 2));
  actor_machine other(typed_state<shop::store>::describe().make_state());
  EXPECT_FALSE(other.restore(*first.begin_snapshot()).ok());
}

TEST(agenda_test, undelivered_outputs_are_bounded_and_hold_timers_back) {
  agenda a;
  a.set_time(log_time(1));
  a.add_timer(a.now().next(), "timer");
  const auto id = a.add_output(std::string(agenda::max_output_bytes, 'x'));
  a.set_time(log_time(9));
  EXPECT_TRUE(a.is_full());
  EXPECT_FALSE(a.take_due());
  a.acknowledge(id);
  EXPECT_FALSE(a.is_full());
  EXPECT_EQ(a.take_due(), "timer");
}

}  // namespace
}  // namespace troupe
