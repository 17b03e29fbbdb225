// Workers on hosts with real threads. //testing/api:tasks_test has processes that stop and crash.
#include <condition_variable>
#include <filesystem>
#include <future>
#include <mutex>
#include <random>
#include <thread>

#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "actors/entities/sample_entities.h"
#include "actors/hosts/host_vitals.h"
#include "actors/in_process.h"
#include "storage/on_disk.h"

namespace troupe {
namespace {

using namespace std::chrono_literals;
using samples::clerk;
using samples::mail;
using samples::plan;

constexpr std::chrono::minutes long_wait{2};

// Holds the attempts of a worker until the test lets them pass.
class gate {
 public:
  // Returns false if `gives_up` first.
  bool pass(const std::function<bool()>& gives_up = [] { return false; }) {
    std::unique_lock lock(mutex_);
    ++arrived_;
    changed_.notify_all();
    while (!changed_.wait_for(lock, 5ms, [this] { return is_open_; }))
      if (gives_up()) return false;
    return true;
  }
  void open() {
    const std::lock_guard lock(mutex_);
    is_open_ = true;
    changed_.notify_all();
  }
  // Whether so many have arrived in time.
  bool await(int count, duration timeout = long_wait) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, timeout, [&] { return arrived_ >= count; });
  }
  int arrived() {
    const std::lock_guard lock(mutex_);
    return arrived_;
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  int arrived_ = 0;
  bool is_open_ = false;
};

class workers_test : public testing::Test {
 protected:
  ~workers_test() override {
    gate_->open();
    for (auto& host : hosts_) host.stop();
    for (auto& host : hosts_) EXPECT_TRUE(host.shutdown(long_wait));
    std::filesystem::remove_all(dir_);
  }

  void start(uint64_t count) {
    for (uint64_t id = 1; id <= count; ++id) {
      group_host_options o;
      o.id = node_id(id);
      o.address = std::to_string(id);
      o.kinds = {entity_kind<clerk>()};
      for (uint64_t other = 1; other <= count; ++other)
        o.cluster[node_id(other)] = std::to_string(other);
      o.timing = core::timing::with_election_timeout(1s);
      o.request_timeout = long_wait;
      o.resolve = in_process_network::resolver_of(network_);
      o.storage = storage::open_groups_on_disk(
                      {.dir = absl::StrCat(dir_, "/", id), .host = o.id, .journal = MiB(4)},
                      storage::sync_mode::never)
                      .value();
      hosts_.push_back(start_group_host(system_, std::move(o)).value());
      network_->add(node_id(id), hosts_.back().server());
    }
    ASSERT_EQ(create_entity_shards<clerk>(hosts_[0]), absl::OkStatus());
    clerks_ = connect_entities<clerk>(hosts_[0]).value();
  }
  void serve(const group_host& host, const auto& worker, const task_options& options = {}) {
    ASSERT_EQ(serve_tasks<mail>(host, worker, options), absl::OkStatus());
  }
  auto gated_function() {
    return [held = gate_](const mail& /*t*/) { return int64_t{held->pass() ? 1 : 0}; };
  }
  caf::actor gated_actor() {
    return system_.spawn<caf::detached>([work = gated_function()]() -> caf::behavior {
      return {[work](const std::string& /*id*/, const mail& t) { return work(t); }};
    });
  }

  int64_t ask(const std::string& key, auto m) {
    int64_t answer = 0;
    const caf::scoped_actor self(system_);
    self->request(clerks_, caf::infinite, key, std::move(m))
        .receive([&](int64_t n) { answer = n; },
                 [](const caf::error& e) { ADD_FAILURE() << to_text(e); });
    return answer;
  }
  void run(const std::string& key, size_t tasks) {
    ask(key, plan{.to = std::vector<std::string>(tasks, "x")});
  }
  // Each result adds 1 to it, and each error -1.
  bool await_total(const std::string& key, int64_t total) {
    for (const auto end = std::chrono::steady_clock::now() + long_wait;
         ask(key, samples::get{}) != total;)
      if (std::chrono::steady_clock::now() > end) return false;
    return true;
  }
  static std::string key_in(size_t shard) {
    std::string key = "k";
    while (entity_detail::shard_of(key, clerk::shard_count) != shard) key += 'k';
    return key;
  }

  struct config : caf::actor_system_config {
    config() { prepare_remote(*this); }
  } config_;
  caf::actor_system system_{config_};
  const std::string dir_ = absl::StrCat(testing::TempDir(), "/workers-", std::random_device()());
  const std::shared_ptr<in_process_network> network_ = std::make_shared<in_process_network>();
  const std::shared_ptr<gate> gate_ = std::make_shared<gate>();
  std::vector<group_host> hosts_;
  entity_handle<clerk> clerks_;
};

TEST_F(workers_test, a_function_that_throws_gets_the_task_again_with_its_id_and_the_next_attempt) {
  start(1);
  const auto seen = std::make_shared<std::vector<std::string>>();
  const auto work = [seen](const mail& /*t*/, const task_context& task) {
    seen->push_back(task.id());
    if (task.attempt() < 3) throw std::runtime_error("not yet");
    return static_cast<int64_t>(task.attempt());
  };
  EXPECT_FALSE(serve_tasks<mail>(hosts_[0], work, {.threads = 0}).ok());
  serve(hosts_[0], work, {.first_backoff = 1ms});
  run("a", 1);
  ASSERT_TRUE(await_total("a", 3));
  EXPECT_EQ(*seen, std::vector(3, seen->front()));
}

TEST_F(workers_test, all_shards_of_a_host_share_its_threads) {
  start(1);
  serve(hosts_[0], gated_function(), {.threads = 3});
  for (size_t shard = 0; shard < clerk::shard_count; ++shard) run(key_in(shard), 5);
  ASSERT_TRUE(gate_->await(3));
  EXPECT_FALSE(gate_->await(4, 300ms));
  gate_->open();
  for (size_t shard = 0; shard < clerk::shard_count; ++shard)
    EXPECT_TRUE(await_total(key_in(shard), 5));
  EXPECT_EQ(gate_->arrived(), 20);
}

TEST_F(workers_test, a_late_success_is_the_result) {
  start(1);
  const auto work = [](const mail& /*t*/, const task_context& task) {
    gate().pass([&] { return task.should_stop(); });
    return int64_t{5};
  };
  serve(hosts_[0], work, {.timeout = 10ms, .first_backoff = 1h, .longest_backoff = 1h});
  run("a", 1);
  EXPECT_TRUE(await_total("a", 5));
}

TEST_F(workers_test, a_function_that_hangs_takes_two_threads_and_its_task_still_ends) {
  start(1);
  serve(hosts_[0], gated_function(), {.timeout = 10ms, .first_backoff = 1ms, .max_attempts = 5});
  run("a", 1);
  EXPECT_TRUE(await_total("a", -1));
  ASSERT_TRUE(gate_->await(2));
  EXPECT_EQ(gate_->arrived(), 2);
}

TEST_F(workers_test, the_function_of_a_cancelled_task_is_told_to_stop) {
  start(1);
  const auto stopped = std::make_shared<std::promise<bool>>();
  serve(hosts_[0],
        [held = gate_, stopped](const mail& /*t*/, const task_context& task) {
          stopped->set_value(!held->pass([&] { return task.should_stop(); }));
          return int64_t{5};
        },
        {.timeout = 1h});
  run("a", 1);
  ASSERT_TRUE(gate_->await(1));
  ask("a", plan{.cancels_tasks = true});
  EXPECT_EQ(stopped->get_future().wait_for(long_wait), std::future_status::ready);
  EXPECT_TRUE(await_total("a", -1));
}

TEST_F(workers_test, a_worker_that_is_busy_with_a_cancelled_task_does_not_hang) {
  start(1);
  serve(hosts_[0], gated_function(), {.timeout = 1h, .threads = 1});
  run("a", 1);
  ASSERT_TRUE(gate_->await(1));
  ask("a", plan{.cancels_tasks = true});
  EXPECT_FALSE(gate_->await(2, 2s));
  EXPECT_TRUE(host_vitals::workers_of(hosts_[0])->own().missing.empty());
}

TEST_F(workers_test, tasks_that_wait_for_a_busy_actor_use_no_attempt_and_can_be_cancelled) {
  start(1);
  serve(hosts_[0], gated_actor(), {.timeout = 1s, .max_attempts = 1});
  run("first", 1);
  ASSERT_TRUE(gate_->await(1));
  run("a", 5);
  run("cancelled", 5);
  ASSERT_TRUE(await_total("first", -1));
  EXPECT_FALSE(gate_->await(2, 1500ms));
  ask("cancelled", plan{.cancels_tasks = true});
  gate_->open();
  EXPECT_TRUE(await_total("a", 5));
  EXPECT_EQ(gate_->arrived(), 6);
}

TEST_F(workers_test, an_actor_that_has_exited_costs_no_attempt_and_fails_the_host_until_replaced) {
  start(1);
  const auto worker = gated_actor();
  serve(hosts_[0], worker, {.max_attempts = 1});
  caf::anon_send_exit(worker, caf::exit_reason::kill);
  caf::scoped_actor(system_)->wait_for(worker);
  run("a", 3);
  for (const auto end = std::chrono::steady_clock::now() + long_wait;
       host_vitals::of(hosts_[0]).worker_failure.empty(); ask("a", samples::get{}))
    ASSERT_LT(std::chrono::steady_clock::now(), end);
  gate_->open();
  serve(hosts_[0], gated_actor(), {.max_attempts = 1});
  EXPECT_TRUE(await_total("a", 3));
  EXPECT_EQ(host_vitals::of(hosts_[0]).worker_failure, "");
}

TEST_F(workers_test, shards_move_to_the_only_host_that_has_a_worker) {
  start(3);
  gate_->open();
  serve(hosts_[2], gated_function());
  for (size_t shard = 0; shard < clerk::shard_count; ++shard) run(key_in(shard), 1);
  for (size_t shard = 0; shard < clerk::shard_count; ++shard)
    EXPECT_TRUE(await_total(key_in(shard), 1));
}

TEST_F(workers_test, an_attempt_outlasts_a_handover_and_the_stop_of_its_host) {
  start(3);
  for (const auto& host : hosts_)
    serve(host, gated_function(), {.timeout = 1h, .stop_timeout = 1h});
  for (size_t shard = 0; shard < clerk::shard_count; ++shard) run(key_in(shard), 2);
  ASSERT_TRUE(gate_->await(8));
  for (size_t shard = 0; shard < clerk::shard_count; ++shard)
    hosts_[0].find(entity_detail::group_of_shard(shard))->order(transfer{node_id(1)}).wait();
  auto stop = std::async(std::launch::async, [&] { return hosts_[1].shutdown(4 * long_wait); });
  EXPECT_FALSE(gate_->await(9, 4s)) << "which is longer than the next leader waits in silence";
  gate_->open();
  EXPECT_TRUE(stop.get());
  for (size_t shard = 0; shard < clerk::shard_count; ++shard)
    EXPECT_TRUE(await_total(key_in(shard), 2));
  EXPECT_EQ(gate_->arrived(), 8);
}

TEST_F(workers_test, a_late_success_is_the_result_also_after_a_handover) {
  start(3);
  const auto timed_out = std::make_shared<gate>();
  timed_out->open();
  for (const auto& host : hosts_) {
    auto work = [held = gate_, timed_out, only_moves = std::make_unique<int>(5)](
                    const mail& /*t*/, const task_context& task) {
      gate().pass([&] { return task.should_stop(); });
      timed_out->pass();
      held->pass();
      return *only_moves;
    };
    ASSERT_TRUE(serve_tasks<mail>(host, std::move(work),
                                  {.timeout = 10ms, .first_backoff = 1h, .longest_backoff = 1h})
                    .ok());
  }
  run(key_in(0), 1);
  ASSERT_TRUE(timed_out->await(1));
  auto shard = hosts_[0].find(entity_detail::group_of_shard(0)).value();
  for (const uint64_t to : {1, 2, 3}) shard.order(transfer{node_id(to)}).wait();
  EXPECT_FALSE(timed_out->await(2, 1s));
  gate_->open();
  EXPECT_TRUE(await_total(key_in(0), 5));
}

TEST_F(workers_test, a_task_that_hangs_stops_the_worker_of_one_host_only) {
  start(3);
  const auto work = [held = gate_](const mail& t) {
    return int64_t{t.to != "hangs" || held->pass() ? 1 : 0};
  };
  for (const auto& host : hosts_)
    serve(host, work, {.timeout = 500ms, .first_backoff = 4s, .threads = 1});
  ask(key_in(0), plan{.to = {"hangs"}});
  ASSERT_TRUE(gate_->await(1));
  EXPECT_FALSE(gate_->await(2, 9s));
  for (size_t shard = 0; shard < clerk::shard_count; ++shard) run(key_in(shard), 1);
  for (size_t shard = 0; shard < clerk::shard_count; ++shard)
    EXPECT_TRUE(await_total(key_in(shard), 1));
}

TEST_F(workers_test, a_function_that_never_returns_does_not_keep_its_host_from_stopping) {
  start(1);
  serve(hosts_[0], gated_function(), {.timeout = 1h, .stop_timeout = 10ms});
  run("a", 1);
  ASSERT_TRUE(gate_->await(1));
  EXPECT_TRUE(hosts_[0].shutdown());
}

}  // namespace
}  // namespace troupe
