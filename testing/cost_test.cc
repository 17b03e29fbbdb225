// What a write costs a cluster, in counts that are the same on every machine: three nodes of the
// real actors in one thread and in virtual time. When a number falls, lower its bound.
#include <cstdio>

#include <gtest/gtest.h>

#include "actors/in_process.h"
#include "actors/node.h"
#include "actors/runtime/compat/virtual_system.h"
#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"
#include "storage/memory_storage.h"
#include "testing/core/allocation_count.h"

namespace troupe {
namespace {

constexpr int members = 3;

class counter final : public machine {
 public:
  void apply(log_index /*first*/, frames_view commands, frames& results) override {
    for (uint32_t i = 0; i < commands.size(); ++i) results.add({});
  }
  void query(std::string_view /*question*/, frames& results) override { results.add({}); }
};

struct costs {
  double messages = 0;
  double wake_ups = 0;  // of actors that had nothing to do
  double syncs = 0;
  double allocations = 0;
  double allocated_bytes = 0;

  costs operator-(const costs& other) const {
    return {messages - other.messages, wake_ups - other.wake_ups, syncs - other.syncs,
            allocations - other.allocations, allocated_bytes - other.allocated_bytes};
  }
  costs operator/(double n) const {
    return {messages / n, wake_ups / n, syncs / n, allocations / n, allocated_bytes / n};
  }
};

struct config : caf::actor_system_config {
  config() { prepare(*this); }
};

class cluster {
 public:
  cluster() {
    core::membership all;
    std::map<node_id, std::string> addresses;
    for (int i = 1; i <= members; ++i) addresses[node_id(i)] = "in-process";
    for (int i = 1; i <= members; ++i) {
      node_options o;
      o.id = node_id(i);
      o.storage = std::make_shared<storage::memory_storage>();
      o.storage_blocks = false;
      o.machine = std::make_shared<counter>();
      o.resolve = in_process_network::resolver_of(network_);
      o.genesis = core::membership::of_majority(addresses);
      o.seed = static_cast<uint64_t>(i);
      nodes_.push_back(start_node(system_, std::move(o)).value());
      network_->add(nodes_.back());
    }
  }
  ~cluster() {
    for (auto& node : nodes_) node.stop();
    scheduler_.drain();
  }
  cluster(const cluster&) = delete;

  raft& await_leader() {
    for (;;) {
      for (auto& node : nodes_)
        if (node.is_leader() && node.metrics().applied) return node;
      pass(std::chrono::milliseconds(10));
    }
  }

  // Lets time pass, and the actors do all that they have to.
  void pass(duration d) {
    run();
    scheduler_.advance_time(d);
    run();
  }

  costs so_far() const {
    costs c = counted_;
    for (const auto& node : nodes_) c.syncs += static_cast<double>(node.metrics().totals.syncs);
    c.allocations = static_cast<double>(core::allocation_count());
    c.allocated_bytes = static_cast<double>(core::allocated_bytes());
    return c;
  }

 private:
  // Each step handles one message. An actor that has more stays among the jobs.
  void run() {
    std::set<caf::resumable*> awake;
    while (scheduler_.has_job()) {
      auto* next = scheduler_.jobs().front();
      if (awake.insert(next).second) ++counted_.wake_ups;
      ++counted_.messages;
      scheduler_.run_once();
      if (std::ranges::find(scheduler_.jobs(), next) == scheduler_.jobs().end()) awake.erase(next);
    }
  }

  config config_;
  compat::virtual_system scheduler_{config_};
  caf::actor_system& system_ = scheduler_.system();
  std::shared_ptr<in_process_network> network_ = std::make_shared<in_process_network>();
  std::vector<raft> nodes_;
  costs counted_;
};

// What one command costs when `clients` each send one of `bytes` bytes every millisecond.
costs cost_of_a_write(int clients, size_t bytes) {
  constexpr int rounds = 200;
  cluster c;
  auto& leader = c.await_leader();
  const std::string command(bytes, 'x');
  int answered = 0;
  costs before;
  for (int round = -rounds; round < rounds; ++round) {
    if (round == 0) before = c.so_far();
    for (int i = 0; i < clients; ++i)
      leader.write(command, [&](const answer& a) { answered += a.code == raft_errc::none; });
    c.pass(std::chrono::milliseconds(1));
  }
  EXPECT_EQ(answered, 2 * rounds * clients);
  const auto cost = (c.so_far() - before) / (rounds * clients);
  std::printf(
      "%d clients, %zu bytes: %.2f messages, %.2f wake-ups, %.2f syncs, %.1f allocations, %.0f "
      "bytes allocated\n",
      clients, bytes, cost.messages, cost.wake_ups, cost.syncs, cost.allocations,
      cost.allocated_bytes);
  return cost;
}

TEST(cost_test, a_client_that_awaits_each_answer) {
  const auto c = cost_of_a_write(1, 16);
  EXPECT_LE(c.messages, 18.5);
  EXPECT_LE(c.wake_ups, 17.5);
  EXPECT_LE(c.syncs, members);
  EXPECT_LE(c.allocations, 80);
}

TEST(cost_test, clients_at_the_same_time_share_the_work) {
  const auto c = cost_of_a_write(50, 16);
  EXPECT_LE(c.messages, 0.38);
  EXPECT_LE(c.wake_ups, 0.38);
  EXPECT_LE(c.syncs, members / 50.0);
  EXPECT_LE(c.allocations, 2.2);
}

// From the caller into the batch, and all nodes share that.
TEST(cost_test, a_large_value_is_copied_three_times) {
  constexpr size_t bytes = 100'000;
  EXPECT_LE(cost_of_a_write(1, bytes).allocated_bytes, 3.2 * bytes);
}

}  // namespace
}  // namespace troupe
