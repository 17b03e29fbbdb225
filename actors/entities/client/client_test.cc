// An entity_client at a real host, since its rules are about threads.
#include <future>

#include <gmock/gmock.h>

#include "actors/entities.h"
#include "actors/entity_client.h"
#include "actors/in_process.h"
#include "actors/runtime/actor_thread.h"
#include "actors/serve.h"
#include "actors/workflow.h"
#include "storage/groups/group_storage.h"

namespace clients {

using namespace std::chrono_literals;
using testing::HasSubstr;
using troupe::raft_errc;

struct add {
  int64_t amount = 0;
  friend auto inspect(auto& f, add& m) { return TROUPE_FIELDS(f, m.amount); }
};
struct total {};
struct misuse {};
struct counter {
  using messages = troupe::types<add, total, misuse>;
  static constexpr size_t shard_count = 2;
  static inline std::function<std::string()> in_handler;
  int64_t value = 0;

  std::expected<int64_t, troupe::http_error> on(const add& m) {
    if (m.amount == 0) throw std::runtime_error("that adds nothing");
    if (m.amount < 0) return std::unexpected(troupe::http_error(409, "it only counts up"));
    return value += m.amount;
  }
  int64_t on(const total& /*m*/) const { return value; }
  static std::string on(const misuse& /*m*/) { return in_handler(); }
  friend auto inspect(auto& f, counter& c) { return TROUPE_FIELDS(f, c.value); }
};

struct count_up {
  using result = int64_t;
};
struct job {
  using tasks = troupe::types<count_up>;
  static constexpr size_t shard_count = 2;
  static int64_t run(troupe::flow<job>& w) { return w.run("count", count_up{}).get(); }
};
using jobs = troupe::workflow<job>;

class client_test : public testing::Test {
 protected:
  ~client_test() override { EXPECT_TRUE(host_.shutdown(2min)); }

  static troupe::group_host start(caf::actor_system& system) {
    const auto* test = testing::UnitTest::GetInstance()->current_test_info()->name();
    troupe::group_host_options o;
    o.id = troupe::node_id(1);
    o.address = o.cluster[o.id] = "1";
    o.kinds = {troupe::entity_kind<counter, jobs>()};
    o.request_timeout = 2min;
    o.resolve =
        troupe::in_process_network::resolver_of(std::make_shared<troupe::in_process_network>());
    o.storage =
        troupe::storage::open_groups_on_disk(
            {.dir = testing::TempDir() + "/" + test, .host = o.id, .journal = troupe::MiB(4)},
            troupe::storage::sync_mode::never)
            .value();
    auto host = troupe::start_group_host(system, std::move(o)).value();
    EXPECT_EQ((troupe::create_entity_shards<counter, jobs>(host)), absl::OkStatus());
    return host;
  }

  troupe::host_config config_;
  caf::actor_system system_{config_};
  troupe::group_host host_ = start(system_);
  troupe::entity_client<counter> counters_{host_};
};

TEST_F(client_test, calls_for_a_key_keep_their_order_also_if_their_client_is_gone) {
  std::vector<troupe::pending_call<int64_t>> calls;
  {
    const troupe::entity_client<counter> brief(host_);
    while (calls.size() < 2000)
      calls.push_back(calls.size() % 100 == 99 ? brief.call("k", total{})
                                               : brief.call("k", add{1}));
  }
  for (int64_t i = 0; i < 2000; ++i) ASSERT_EQ(calls[i].get().value(), i + 1 - (i + 1) / 100);
}

TEST_F(client_test, an_error_has_a_code_and_a_plain_text) {
  const auto parts = [](const auto& call) {
    const auto why = call.get().error();
    return std::tuple(why.code, why.http_status, why.text);
  };
  EXPECT_EQ(parts(counters_.call("k", add{0})),
            std::tuple(raft_errc::none, 0, "that adds nothing"));
  EXPECT_EQ(parts(counters_.call("k", add{-1})),
            std::tuple(raft_errc::none, 409, "it only counts up"));
  EXPECT_THAT(parts(counters_.call("", add{1})),
              testing::FieldsAre(raft_errc::invalid, 0, HasSubstr("key")));
  const troupe::entity_client<counter> misdirected({"no address"});
  EXPECT_THAT(parts(misdirected.call("k", add{1})),
              testing::FieldsAre(raft_errc::invalid, 0, HasSubstr("no address")));
  ASSERT_TRUE(host_.shutdown(2min));
  EXPECT_NE(std::get<0>(parts(counters_.call("k", add{1}))), raft_errc::none);
}

TEST_F(client_test, a_callback_may_throw_or_wait_for_another_call) {
  std::promise<int64_t> second;
  counters_.call("k", add{0}).then([](const auto& refused) { static_cast<void>(refused.value()); });
  counters_.call("k", add{1}).then([&](const auto& first) {
    second.set_value(counters_.call("k", add{first.value()}).get().value());
  });
  EXPECT_EQ(second.get_future().get(), 2);
}

struct detached {
  struct promise_type {
    static detached get_return_object() { return {}; }
    static std::suspend_never initial_suspend() { return {}; }
    static std::suspend_never final_suspend() noexcept { return {}; }
    static void return_void() {}
    static void unhandled_exception() { std::terminate(); }
  };
};

detached add_twice(troupe::entity_client<counter> counters, std::promise<int64_t> sum) {
  const auto first = co_await counters.call("k", add{3});
  sum.set_value((co_await counters.call("k", add{first.value()})).value());
}

TEST_F(client_test, a_coroutine_awaits_calls) {
  std::promise<int64_t> sum;
  auto result = sum.get_future();
  add_twice(counters_, std::move(sum));
  EXPECT_EQ(result.get(), 6);
}

TEST_F(client_test, a_handler_gets_an_error_in_place_of_a_deadlock) {
  counter::in_handler = [this] { return counters_.call("k", add{1}).get().error().text; };
  EXPECT_THAT(counters_.call("k", misuse{}).get().value(), HasSubstr("use `fx.call`"));
  EXPECT_EQ(counters_.call("k", total{}).get().value(), 0);
}

TEST_F(client_test, the_value_of_a_failed_call_throws_its_text) {
  EXPECT_THAT([&] { return counters_.call("k", add{0}).get().value(); },
              testing::ThrowsMessage<std::exception>("that adds nothing"));
}

TEST_F(client_test, an_actor_gets_an_error_in_place_of_a_blocked_scheduler) {
  std::promise<bool> is_tuned;
  system_.spawn([&] { is_tuned.set_value(troupe::runtime::is_shared_by_actors); });
  if (!is_tuned.get_future().get()) GTEST_SKIP() << "CAF 1.x runs actors on its own scheduler";
  const auto endless = counters_.with_wait(1h, [](int64_t /*value*/) { return false; });
  std::promise<std::string> text;
  system_.spawn([&] { text.set_value(endless.call("k", total{}).get().error().text); });
  EXPECT_THAT(text.get_future().get(), HasSubstr("use then() in an actor"));
}

TEST_F(client_test, a_write_counts_once_for_its_idempotency_key) {
  const troupe::entity_client<counter> other(host_);
  for (const auto& client : {counters_, other})
    EXPECT_EQ(client.with_idempotency_key("once").call("k", add{5}).get().value(), 5);
  EXPECT_EQ(other.with_idempotency_key("once").call("k", add{6}).get().error().code,
            raft_errc::precondition_failed);
}

TEST_F(client_test, a_read_waits_for_its_condition) {
  const auto patient = counters_.with_wait(2min, [](int64_t value) { return value >= 2; });
  const auto waiting = patient.call("k", total{});
  for (int i = 0; i < 2; ++i) ASSERT_TRUE(counters_.call("k", add{1}).get());
  EXPECT_EQ(waiting.get().value(), 2);
  EXPECT_THAT(patient.call("k", add{1}).get().error().text, HasSubstr("`const`"));
  const auto mistyped = counters_.with_wait(2min, [](const std::string& s) { return s.empty(); });
  EXPECT_THAT(mistyped.call("k", total{}).get().error().text, HasSubstr("another type"));
}

TEST_F(client_test, a_worker_calls_entities_and_a_caller_waits_for_its_run) {
  const auto make_worker = [](const troupe::group_host& host) {
    return [counters = troupe::entity_client<counter>(host)](const count_up& /*task*/) {
      return counters.call("k", add{7}).get().value();
    };
  };
  troupe::entity_detail::add_workers<counter, jobs>(
      host_, troupe::entity_detail::worker_from(make_worker, host_));
  const troupe::entity_client<jobs> runs(host_);
  ASSERT_TRUE(runs.call("j", job{}).get());
  EXPECT_EQ(runs.with_wait(2min).call("j", troupe::workflow_result{}).get().value(), 7);
}

}  // namespace clients
