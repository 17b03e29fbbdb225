// Entities on hosts with real threads. testing/bank has them under faults, in virtual time.
#include <atomic>
#include <filesystem>
#include <functional>
#include <future>
#include <map>
#include <random>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include <gtest/gtest.h>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "actors/command_format.h"
#include "actors/entities/sample_entities.h"
#include "actors/in_process.h"
#include "actors/programs/description/own_request.h"
#include "actors/protocol/handle/erased_system.h"
#include "actors/waiting.h"
#include "storage/on_disk.h"

namespace samples {

struct other_count {
  using messages = troupe::types<get>;
  static constexpr size_t shard_count = 8;
  int64_t total = 0;

  int64_t on(const get& /*m*/) const { return total; }
  friend auto inspect(auto& f, other_count& c) { return TROUPE_FIELDS(f, c.total); }
};

// The next release of `counter`.
struct retiring_counter {
  static constexpr const char* log_name = "samples::counter";
  using messages = troupe::types<add, get, plan>;
  using timers = troupe::types<plan>;
  using retired = troupe::types<add>;
  static constexpr size_t shard_count = 4;
  int64_t total = 0;
  std::string padding;

  int64_t on(const add& m) { return total += m.n; }
  int64_t on(const get& /*m*/) const { return total; }
  static int64_t on(const plan& p, troupe::entity_effects<retiring_counter>& fx) {
    for (const auto& key : p.to) fx.call(key, add{p.pay});
    return 0;
  }
  friend auto inspect(auto& f, retiring_counter& c) { return TROUPE_FIELDS(f, c.total, c.padding); }
};

// Without names, the compiler cannot tell that `inspect` leaves out a member.
struct forgetful {
  using messages = troupe::types<get>;
  int64_t total = 0;
  bool is_blocked = false;

  int64_t on(const get& /*m*/) const { return total; }
  friend auto inspect(auto& f, forgetful& s) { return troupe::fields(f, s.total); }
};

}  // namespace samples

namespace troupe {
namespace {

using entity_detail::group_of_shard;
using samples::add;
using samples::counter;
using samples::get;
using samples::payer;
using samples::plan;
using keys = std::vector<std::string>;

class entities_test : public testing::Test {
 protected:
  static constexpr std::chrono::minutes timeout{2};

  ~entities_test() override {
    for (auto& [id, running] : hosts_) running.stop();
    for (auto& [id, running] : hosts_) EXPECT_TRUE(running.shutdown(timeout));
    std::filesystem::remove_all(dir_);
  }

  group_host& start(uint64_t id, group_kind kind = entity_kind<counter, payer>()) {
    group_host_options o;
    o.id = node_id(id);
    o.address = std::to_string(id);
    o.kinds = {std::move(kind)};
    for (uint64_t other = 1; other <= size_; ++other)
      o.cluster[node_id(other)] = std::to_string(other);
    o.request_timeout = timeout;
    o.entity_memory = memory_;
    o.resolve = in_process_network::resolver_of(network_);
    o.storage = storage::open_groups_on_disk(
                    {.dir = absl::StrCat(dir_, "/", id), .host = o.id, .journal = MiB(4)},
                    storage::sync_mode::never)
                    .value();
    hosts_.insert_or_assign(id, start_group_host(system_, std::move(o)).value());
    network_->add(node_id(id), host(id).server());
    return host(id);
  }
  void start_cluster(uint64_t size) {
    size_ = size;
    for (uint64_t id = 1; id <= size; ++id) start(id);
    ASSERT_EQ((create_entity_shards<counter, payer>(host(1))), absl::OkStatus());
    counters_ = connect_entities<counter>(host(1)).value();
  }
  group_host& host(uint64_t id) { return hosts_.at(id); }

  // The response or the error as text.
  std::string ask(const std::string& key, auto m) {
    std::string text;
    const caf::scoped_actor self(system_);
    self->request(counters_, caf::infinite, key, std::move(m))
        .receive([&](int64_t n) { text = std::to_string(n); },
                 [&](const caf::error& e) { text = to_text(e); });
    return text;
  }
  keys list_all(const std::string& prefix, uint32_t limit) {
    const caf::scoped_actor self(system_);
    keys all;
    for (bool has_more = true; std::exchange(has_more, false);)
      self->request(counters_, caf::infinite,
                    list_entities{prefix, all.empty() ? "" : all.back(), limit})
          .receive(
              [&](const entity_keys& page) {
                all.insert(all.end(), page.keys.begin(), page.keys.end());
                has_more = page.has_more;
              },
              [&](const caf::error& e) { all.push_back(to_text(e)); });
    return all;
  }
  static bool becomes_true(const std::function<bool()>& holds) {
    for (const auto end = std::chrono::steady_clock::now() + timeout; !holds();)
      if (std::this_thread::yield(); std::chrono::steady_clock::now() > end) return false;
    return true;
  }
  static std::string key_in(size_t shard) {
    for (int i = 0;; ++i)
      if (auto key = std::to_string(i); entity_detail::shard_of(key, 4) == shard) return key;
  }

  struct config : caf::actor_system_config {
    config() { prepare_remote(*this); }
  };
  const std::string dir_ = absl::StrCat(testing::TempDir(), "/entities-", std::random_device()());
  uint64_t size_ = 1;
  byte_count memory_;
  config config_;
  caf::actor_system system_{config_};
  std::shared_ptr<in_process_network> network_ = std::make_shared<in_process_network>();
  std::map<uint64_t, group_host> hosts_;
  entity_handle<counter> counters_;
};

TEST_F(entities_test, tasks_wait_for_their_worker_and_only_so_many_run_beside_one_that_hangs) {
  using samples::clerk, samples::mail;
  const auto& only = start(1, entity_kind<clerk>());
  ASSERT_EQ(create_entity_shards<clerk>(only), absl::OkStatus());
  const auto clerks = connect_entities<clerk>(only).value();
  counters_ = caf::actor_cast<entity_handle<counter>>(clerks);  // for ask()
  ASSERT_EQ(ask("a", plan{.to = {"hangs", "1", "2", "3"}}), "0");
  const caf::scoped_actor worker(system_);
  EXPECT_FALSE(serve_tasks<mail>(only, worker, {.max_running = 0}).ok());
  EXPECT_FALSE(serve_tasks<add>(only, worker).ok());
  ASSERT_EQ(serve_tasks<mail>(only, worker, {.timeout = timeout, .max_running = 2}),
            absl::OkStatus());
  caf::response_promise hanging;
  worker->receive([&](const std::string& /*id*/, const mail& /*t*/) {
    return hanging = worker->make_response_promise();
  });
  for (int i = 0; i < 3; ++i)
    worker->receive([&](const std::string& /*id*/, const mail& /*t*/) {
      EXPECT_EQ(ask("a", get{}), std::to_string(i)) << "it begins after the one before has ended";
      return int64_t{1};
    });
  hanging.deliver(int64_t{10});
  changes<clerk> page;
  while (!HasFailure() && (page.all.empty() || page.all.back().state->total != 13))
    worker->request(clerks, caf::infinite, read_changes{page.cursor, timeout})
        .receive([&](const changes<clerk>& next) { page = next; },
                 [](const caf::error& e) { ADD_FAILURE() << to_text(e); });
  worker->request(clerks, caf::infinite, read_changes{page.cursor.substr(1)})
      .receive([](const changes<clerk>&) { ADD_FAILURE() << "the cursor is damaged"; },
               [](const caf::error& e) { EXPECT_TRUE(e == raft_errc::invalid); });
}

TEST_F(entities_test, an_unanswered_attempt_times_out_and_the_pause_before_the_next_one_doubles) {
  using samples::clerk, samples::mail, std::chrono::milliseconds, std::chrono::steady_clock;
  const auto& only = start(1, entity_kind<clerk>());
  ASSERT_EQ(create_entity_shards<clerk>(only), absl::OkStatus());
  counters_ = caf::actor_cast<entity_handle<counter>>(connect_entities<clerk>(only).value());
  const caf::scoped_actor worker(system_);
  ASSERT_EQ(
      serve_tasks<mail>(
          only, worker,
          {.timeout = milliseconds(10), .first_backoff = milliseconds(200), .max_attempts = 4}),
      absl::OkStatus());
  const auto began = steady_clock::now();
  ASSERT_EQ(ask("a", plan{.to = {"hangs"}}), "0");
  std::vector<caf::response_promise> unanswered(4);
  for (auto& promise : unanswered)
    worker->receive([&](const std::string& /*id*/,
                        const mail& /*t*/) { return promise = worker->make_response_promise(); },
                    caf::after(timeout) >> [] { ADD_FAILURE() << "no further attempt"; });
  EXPECT_GE(steady_clock::now() - began, milliseconds(150 + 300 + 600));
  while (ask("a", get{}) != "-1") ASSERT_LT(steady_clock::now(), began + 2 * timeout);
}

TEST_F(entities_test, a_host_with_another_number_of_shards_is_refused) {
  using samples::other_count;
  start_cluster(1);
  ASSERT_EQ(ask("a", add{1}), "1");
  const auto& newcomer = start(2, entity_kind<other_count>());
  EXPECT_TRUE(absl::IsAlreadyExists(create_entity_shards<other_count>(newcomer)));
  ASSERT_TRUE(host(1).shutdown(timeout));
  const auto& changed = start(1, entity_kind<other_count>());
  EXPECT_EQ(create_entity_shards<other_count>(changed).message(),
            "entities-0 is of the kind 'troupe::entities<4>', and shard_count cannot change to 8");
  EXPECT_EQ(changed.group_names().size(), 4U);
}

TEST_F(entities_test,
       while_shards_move_each_request_counts_once_in_order_and_each_key_is_listed_once) {
  start_cluster(3);
  std::set<std::string> all;
  while (all.size() < 20) ask(*all.insert(absl::StrCat("key-", all.size())).first, add{1});
  ask("other", add{1});
  start(4);
  auto moves = std::async(std::launch::async, [this] {
    absl::Status moved;
    for (size_t i = 0; i < counter::shard_count; ++i)
      moved.Update(
          host(2).move_replica(group_of_shard(i), node_id(1 + i % 3), node_id(4), timeout));
    return moved;
  });
  const caf::scoped_actor self(system_);
  int64_t total = 1;
  do {
    for (const auto& key : all) {
      self->send(counters_, key, add{1});
      self->send(counters_, key, add{1});
    }
    total += 2;
    for (const auto& key : all)
      self->request(counters_, caf::infinite, key, get{})
          .receive([&](int64_t n) { EXPECT_EQ(n, total); },
                   [](const caf::error& e) { ADD_FAILURE() << to_text(e); });
    for (size_t i = 0; i < 2 * all.size(); ++i) self->receive([](int64_t /*total*/) {});
    ASSERT_EQ(list_all("key-", 3), keys(all.begin(), all.end()));
  } while (moves.wait_for(duration()) != std::future_status::ready);
  EXPECT_EQ(moves.get(), absl::OkStatus());
}

TEST_F(entities_test, a_system_without_a_host_writes_reads_and_lists_over_tcp) {
  start_cluster(1);
  const auto port = publish(host(1), {"127.0.0.1", 0}).value();
  config of_client;
  caf::actor_system client(of_client);
  const auto remote = connect_entities<counter>(client, {absl::StrCat("127.0.0.1:", port)}).value();
  const caf::scoped_actor self(client);
  const auto fail = [](const caf::error& e) { ADD_FAILURE() << to_text(e); };
  for (size_t shard = 0; shard < counter::shard_count; ++shard) {
    self->request(remote, timeout, key_in(shard), add{2})
        .receive([](int64_t n) { EXPECT_EQ(n, 2); }, fail);
    EXPECT_EQ(ask(key_in(shard), add{1}), "3");
    self->request(remote, timeout, key_in(shard), get{})
        .receive([](int64_t n) { EXPECT_EQ(n, 3); }, fail);
  }
  self->request(remote, timeout, list_entities{})
      .receive([&](const entity_keys& page) { EXPECT_EQ(page.keys, list_all("", 10)); }, fail);
}

TEST_F(entities_test, the_handle_of_a_client_does_not_use_its_destroyed_system) {
  start_cluster(1);
  const auto address = absl::StrCat("127.0.0.1:", publish(host(1), {"127.0.0.1", 0}).value());
  config of_client;
  entity_handle<counter> remote;
  use_and_erase_system(of_client, [&](caf::actor_system& client) {
    remote = connect_entities<counter>(client, {address}).value();
    const caf::scoped_actor self(client);
    self->request(remote, timeout, key_in(0), add{2})
        .receive([](int64_t /*total*/) {}, [](const caf::error& e) { FAIL() << to_text(e); });
  });
  caf::anon_send_exit(remote, caf::exit_reason::user_shutdown);
  remote = nullptr;
  EXPECT_EQ(ask(key_in(0), get{}), "2");
}

TEST_F(entities_test, a_timer_may_call_its_own_key_and_calls_may_go_in_a_circle) {
  start_cluster(1);
  const auto a = key_in(0), b = key_in(1);
  const plan at_b{.add = 100, .to = {a}}, at_a{.add = 10, .next = b, .then = {at_b}};
  ask(a, plan{.delay_ms = 1, .later = {{.next = a, .then = {at_a}}}});
  EXPECT_TRUE(becomes_true([&] { return ask(a, get{}) == "11"; }));
  EXPECT_EQ(ask(b, get{}), "100");
}

TEST_F(entities_test, a_response_reaches_its_caller_of_another_type_and_no_later_entity) {
  start_cluster(1);
  const auto payers = connect_entities<payer>(host(1)).value();
  const caf::scoped_actor self(system_);
  self->send(payers, "p", plan{.to = {"a", "a"}, .pay = 2, .erases = true});
  self->send(payers, "p", plan{.to = {"a"}, .pay = -1});
  std::string text;
  EXPECT_TRUE(becomes_true([&] {
    self->request(payers, caf::infinite, "p", samples::notes{})
        .receive([&](const std::string& got) { text = got; }, [](const caf::error&) {});
    return text == "a=error;";
  })) << text;
  EXPECT_EQ(list_all("", 10), keys{"a"});
}

TEST_F(entities_test, a_shard_that_is_down_stops_only_the_writes_that_need_it) {
  constexpr size_t share = entity_detail::entity_write::max_waiting_calls / counter::shard_count;
  start_cluster(1);
  ASSERT_EQ(host(1).remove(group_of_shard(3), timeout), absl::OkStatus());
  const auto from = key_in(0), up = key_in(1), down = key_in(3);
  plan to_all{.to = keys(share, down)};
  to_all.to.resize(share + 5000, up);
  ASSERT_EQ(ask(from, to_all), "0");
  EXPECT_EQ(ask(from, plan{.to = {down}}), "raft: too many calls wait for entities-3");
  EXPECT_EQ(ask(from, plan{.to = {up}}), "0");
  EXPECT_TRUE(becomes_true([&] { return ask(up, get{}) == "5001"; }));
  EXPECT_LT(host(1).find(group_of_shard(1))->metrics().committed.value, 500U) << "in batches";
  ASSERT_EQ((create_entity_shards<counter, payer>(host(1))), absl::OkStatus());
  EXPECT_FALSE(host(1).find(group_of_shard(3)).ok()) << "a start makes no empty shard";
  ASSERT_EQ(host(1).create(group_of_shard(3), entity_kind<counter, payer>().name,
                           {{node_id(1), "1"}}, timeout),
            absl::OkStatus());
  // Each step has a deadline of its own, so that a slow machine is not taken for a stall.
  for (std::string seen; seen != std::to_string(share);)
    ASSERT_TRUE(becomes_true([&, old = seen] { return (seen = ask(down, get{})) != old; })) << seen;
}

TEST_F(entities_test, writes_wait_in_order_for_a_full_queue_while_those_of_other_keys_pass) {
  start_cluster(1);
  const auto from = key_in(0), target = key_in(3);
  auto neighbour = from + "x";
  while (entity_detail::shard_of(neighbour, 4) != 0) neighbour += "x";
  auto shard = host(1).find(group_of_shard(3)).value();
  const auto pause_calls = [&](uint64_t ms) {
    shard.write(bytes_of({own_request::pause_calls{ms}})).get();
  };
  ASSERT_EQ(ask(target, add{0}), "0");
  pause_calls(600'000);
  const plan large{.add = 1, .next = std::string(120'000, 'x')};
  ASSERT_EQ(ask(from, plan{.next = target, .then = std::vector(70, large)}), "0");
  const caf::scoped_actor self(system_);
  self->send(counters_, from, plan{.add = 1, .to = {target}});
  self->send(counters_, from, add{10});
  EXPECT_EQ(ask(neighbour, add{1}), "1");
  EXPECT_EQ(ask(from, get{}), "0");
  self->send(counters_, from, get{});
  self->send(counters_, from, add{100});
  pause_calls(0);
  for (const int64_t expected : {0, 11, 11, 111})
    self->receive([&](int64_t n) { EXPECT_EQ(n, expected); },
                  [](const caf::error& e) { ADD_FAILURE() << to_text(e); });
  EXPECT_TRUE(becomes_true([&] { return ask(target, get{}) == "71"; }));
}

TEST_F(entities_test, at_the_memory_limit_all_shards_refuse_only_growth_and_report_it) {
  memory_ = byte_count(50'000);
  start_cluster(1);
  const auto is_full = [this] {
    return host(1).find(group_of_shard(2))->metrics().usage.data.value_or(data_use()).full;
  };
  ASSERT_EQ(ask(key_in(0), plan{.padding = 60'000}), "0");
  EXPECT_TRUE(is_full());
  EXPECT_EQ(ask(key_in(1), add{1}), "raft: the entities have reached entity-memory");
  EXPECT_EQ(ask(key_in(0), add{1}), "1");
  EXPECT_EQ(ask(key_in(0), plan{.erases = true}), "0");
  EXPECT_FALSE(is_full());
  EXPECT_EQ(ask(key_in(1), add{1}), "1");
}

TEST_F(entities_test, a_handle_with_stale_reads_needs_no_quorum_and_keeps_its_host_running) {
  start_cluster(2);
  // A write before the first election moves its handle on to the other host.
  ASSERT_EQ(ask("a", add{1}), "1");
  counters_ = with_read_mode(counters_, read_mode::stale).value();
  ASSERT_TRUE(becomes_true([&] { return ask("a", get{}) == "1"; }));
  host(2).stop();
  ASSERT_TRUE(host(2).shutdown(timeout));
  const auto server = host(1).server();
  hosts_.erase(1);
  EXPECT_EQ(ask("a", get{}), "1");
  counters_ = nullptr;
  caf::scoped_actor(system_)->wait_for(server);
}

TEST_F(entities_test, a_retired_message_is_refused_from_clients_and_still_arrives_as_a_call) {
  start_cluster(1);
  ASSERT_EQ(ask("b", add{1}), "1");
  ASSERT_TRUE(host(1).shutdown(timeout));
  counters_ =
      connect_entities<counter>(start(1, entity_kind<samples::retiring_counter, payer>())).value();
  EXPECT_NE(ask("b", add{1}).find("retired"), std::string::npos);
  EXPECT_EQ(ask("a", plan{.to = {"b"}, .pay = 10}), "0");
  EXPECT_TRUE(becomes_true([&] { return ask("b", get{}) == "11"; }));
}

TEST_F(entities_test, a_timer_that_keeps_failing_shows_in_the_health_of_its_shard) {
  start_cluster(1);
  const auto key = key_in(2);
  const auto shard = host(1).find(group_of_shard(2)).value();
  ask(key, plan{.delay_ms = 1, .later = {{.throws_below = 1}}});
  EXPECT_TRUE(becomes_true([&] { return shard.metrics().machine.problem.ends_with("failing"); }));
  ask(key, plan{.erases = true});
  EXPECT_TRUE(becomes_true([&] { return shard.metrics().machine.problem.empty(); }));
}

TEST_F(entities_test, the_handle_refuses_bad_input_without_a_leader_and_exits_with_its_host) {
  size_ = 3;
  counters_ = connect_entities<counter>(start(1)).value();
  EXPECT_EQ(ask("", add{1}), "raft: the key of an entity has 1 to 1024 bytes, not 0");
  EXPECT_EQ(list_all("", 1001), keys{"raft: the limit of a listing is 1 to 1000, not 1001"});
  const caf::scoped_actor self(system_);
  host(1).stop();
  self->wait_for(counters_);
  EXPECT_EQ(list_all("", 1).size(), 1U);
}

TEST_F(entities_test, a_read_waits_for_its_condition_its_timeout_or_the_stop_of_its_host) {
  start_cluster(1);
  const auto plain = counters_;
  const auto is_two = [](int64_t n) { return n == 2; };
  const caf::scoped_actor self(system_);
  for (const auto* key : {"a", "never"})
    self->send(with_wait(plain, std::chrono::hours(1), is_two), key, get{});
  counters_ = with_wait(plain, std::chrono::milliseconds(20), is_two);
  EXPECT_EQ(ask("a", get{}), "0");
  EXPECT_EQ(ask("a", add{1}), "raft: only a message whose handler is `const` can wait");
  counters_ = with_wait(plain, timeout, [](const std::string& text) { return text.empty(); });
  EXPECT_EQ(ask("a", get{}), "raft: the condition takes another type than this result");
  counters_ = plain;
  ask("a", add{1});
  ask("a", add{1});
  self->receive([](int64_t n) { EXPECT_EQ(n, 2); });
  host(1).stop();
  self->receive(
      [](const caf::error& why) { EXPECT_TRUE(why == raft_errc::shutting_down) << to_text(why); });
}

TEST_F(entities_test, a_slow_watcher_skips_answers_and_its_watch_ends_with_it) {
  start_cluster(3);
  caf::actor watch;
  {
    const caf::scoped_actor self(system_);
    watch = watch_read(connect_entities<counter>(host(2)).value(), self, "a", get{});
    std::vector<int64_t> seen;
    const auto take_one = [&] {
      self->receive([&](const std::string& /*key*/, get /*m*/, int64_t n) { seen.push_back(n); });
    };
    take_one();
    for (int i = 0; i < 30; ++i) ask("a", add{1});
    while (seen.back() != 30) take_one();
    EXPECT_EQ(std::ranges::adjacent_find(seen, std::greater_equal()), seen.end());
    EXPECT_LT(seen.size(), 30U);
  }
  caf::scoped_actor(system_)->wait_for(watch);
}

TEST_F(entities_test, a_mistake_in_a_type_stops_a_start_before_it_touches_the_data) {
  using samples::forgetful;
  member_options o;
  o.data_dir = dir_ + "/refused";
  for (const auto& refusal : {spawn_entities<forgetful>(system_, o).status(),
                              spawn_replicated<forgetful>(system_, o).status(),
                              start_group_host(system_, o, {kind_of<forgetful>()}).status()}) {
    EXPECT_TRUE(absl::IsInvalidArgument(refusal));
    EXPECT_TRUE(absl::StartsWith(refusal.message(), "samples::forgetful: `inspect` leaves out"))
        << refusal;
  }
  EXPECT_FALSE(std::filesystem::exists(o.data_dir));
}

TEST(entity_world_test, a_mistake_in_a_type_fails_a_unit_test) {
  EXPECT_THROW(entity_world<samples::forgetful>(), unfit_program);
  EXPECT_THROW(machine_of_entities<samples::forgetful>(), unfit_program);
  EXPECT_THROW(machine_of<samples::forgetful>(), unfit_program);
}

TEST_F(entities_test, an_exit_message_ends_the_handle_and_not_the_host) {
  start_cluster(1);
  const caf::scoped_actor self(system_);
  caf::anon_send_exit(counters_, caf::exit_reason::user_shutdown);
  self->wait_for(counters_);
  counters_ = connect_entities<counter>(host(1)).value();
  EXPECT_EQ(ask("a", add{1}), "1");
}

}  // namespace
}  // namespace troupe
