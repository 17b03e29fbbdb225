// What every transport must do, as tests. Include this file in a test, and instantiate the suite:
//
//   INSTANTIATE_TEST_SUITE_P(mine, transport_conformance,
//                            testing::Values(transport_maker{make_my_transport, my_address}));
//
// A transport may lose messages, so the tests repeat each one until it has arrived.
#pragma once

#include <atomic>
#include <condition_variable>
#include <future>
#include <map>
#include <mutex>
#include <set>
#include <thread>

#include <caf/actor_system.hpp>
#include <gtest/gtest.h>

#include "../../storage/memory_storage.h"
#include "../transport_network.h"

namespace troupe {

struct transport_maker {
  std::function<std::unique_ptr<transport>()> make;
  // One that is free, and the same for the same number from 1 to 4.
  std::function<std::string(uint64_t number)> address;

  friend void PrintTo(const transport_maker& /*m*/, std::ostream* out) { *out << "transport"; }
};

class transport_conformance : public testing::TestWithParam<transport_maker> {
 protected:
  static constexpr std::chrono::seconds timeout{60};

  class station {
   public:
    explicit station(uint64_t number) : address_(GetParam().address(number)) {
      const auto receive = [this](std::string message) {
        const std::lock_guard lock(mutex_);
        received_.insert(std::move(message));
        changed_.notify_all();
      };
      EXPECT_EQ(medium_->listen(address_, receive), absl::OkStatus());
    }

    transport& medium() { return *medium_; }
    bool reaches(station& other, const std::string& message,
                 transport::lane over = transport::lane::bulk) {
      const auto until = std::chrono::steady_clock::now() + timeout;
      const auto pause = std::chrono::milliseconds(20 + message.size() / 20'000);
      while (std::chrono::steady_clock::now() < until) {
        medium_->send(other.address_, over, message);
        std::unique_lock lock(other.mutex_);
        if (other.changed_.wait_for(lock, pause, [&] { return other.received_.contains(message); }))
          return true;
      }
      return false;
    }
    std::set<std::string> received() {
      const std::lock_guard lock(mutex_);
      return received_;
    }

   private:
    std::string address_;
    std::mutex mutex_;
    std::condition_variable changed_;
    std::set<std::string> received_;
    std::unique_ptr<transport> medium_ = GetParam().make();  // destroyed first
  };

  // Answers each command with the number of times that it has seen it.
  class repeat_counter final : public machine {
   public:
    void apply(log_index /*first*/, frames_view commands, frames& results) override {
      for (const auto command : commands)
        results.add(std::to_string(++seen_[std::string(command)]));
    }
    void query(std::string_view command, frames& results) override {
      const auto it = seen_.find(std::string(command));
      results.add(std::to_string(it == seen_.end() ? 0 : it->second));
    }

   private:
    std::map<std::string, int> seen_;
  };

  struct config : caf::actor_system_config {
    config() { prepare(*this); }
  };

  static raft start(caf::actor_system& system, uint64_t id) {
    std::map<node_id, std::string> members;
    for (const uint64_t n : {1, 2, 3}) members[node_id(n)] = GetParam().address(n);
    const auto network =
        transport_network::open(system, GetParam().make(), members[node_id(id)]).value();
    node_options o;
    o.id = node_id(id);
    o.storage = std::make_shared<storage::memory_storage>();
    o.machine = std::make_shared<repeat_counter>();
    o.genesis = core::membership::of_majority(members);
    o.resolve = network.resolve(o.timing);
    auto node = start_node(system, std::move(o)).value();
    network.publish(node);
    return node;
  }

  // Writes new commands until `count` are done, and checks what each answer claimed.
  static void write_through(raft& node, const std::string& prefix, int count) {
    constexpr std::chrono::milliseconds deadline(500);
    const auto until = std::chrono::steady_clock::now() + timeout;
    for (int n = 0; count > 0; ++n) {
      ASSERT_LT(std::chrono::steady_clock::now(), until) << "the cluster does not serve";
      const auto command = prefix + std::to_string(n);
      const auto code = node.write(command, {.deadline = deadline}).get().code;
      const auto times = node.read(command, read_mode::linearizable, deadline).get();
      count -= code == raft_errc::none ? 1 : 0;
      if (!times.ok())
        node.wait([](const metrics&) { return false; }, deadline / 25).get();
      else if (code == raft_errc::outcome_unknown)
        ASSERT_LE(std::stoi(times.result), 1);
      else
        ASSERT_EQ(times.result, code == raft_errc::none ? "1" : "0") << to_string(code);
    }
  }
};

TEST_P(transport_conformance, any_bytes_arrive_whole_in_both_lanes_and_only_at_their_address) {
  station one(1), two(2), three(3);
  std::string all_bytes;
  for (int byte = 0; byte < 256; ++byte) all_bytes += static_cast<char>(byte);
  EXPECT_TRUE(one.reaches(two, all_bytes, transport::lane::urgent));
  EXPECT_TRUE(one.reaches(two, std::string(100'000, 0)));
  EXPECT_TRUE(two.reaches(one, "back"));
  EXPECT_TRUE(one.reaches(three, "x"));
  EXPECT_FALSE(three.received().contains(all_bytes));
  EXPECT_FALSE(two.received().contains("x"));
}

TEST_P(transport_conformance, the_largest_message_arrives) {
  station one(1), two(2);
  EXPECT_TRUE(one.reaches(two, "first"));
  EXPECT_TRUE(one.reaches(two, std::string(transport::max_message_bytes, 'x')));
}

TEST_P(transport_conformance, an_absent_or_invalid_receiver_blocks_nobody) {
  station one(1), two(2);
  auto flood = std::async(std::launch::async, [&] {
    for (int n = 0; n < 5000; ++n)
      for (const auto& nowhere : {GetParam().address(4), std::string("no address")})
        one.medium().send(nowhere, transport::lane::bulk, std::string(10'000, 'x'));
  });
  // The future's destructor would wait for ever.
  if (flood.wait_for(timeout) != std::future_status::ready) {
    ADD_FAILURE() << "send blocks";
    std::abort();
  }
  EXPECT_TRUE(one.reaches(two, "still"));
}

TEST_P(transport_conformance, a_receiver_that_starts_late_or_again_is_reached) {
  station one(1);
  one.medium().send(GetParam().address(2), transport::lane::bulk, "too early");
  for (int life = 0; life < 3; ++life) {
    station two(2);
    EXPECT_TRUE(one.reaches(two, std::to_string(life)));
  }
}

TEST_P(transport_conformance, several_threads_send_at_once) {
  station one(1), two(2);
  std::vector<std::future<bool>> senders;
  for (const char letter : {'a', 'b', 'c', 'd'})
    senders.push_back(std::async(std::launch::async, [&, letter] {
      for (size_t size = 1; size < 50'000; size += 1000)
        if (!one.reaches(two, std::string(size, letter))) return false;
      return true;
    }));
  for (auto& sender : senders) EXPECT_TRUE(sender.get());
}

TEST_P(transport_conformance, the_receiver_is_not_called_after_the_destructor) {
  station one(1);
  auto medium = GetParam().make();
  const auto calls = std::make_shared<std::atomic<int>>(0);
  ASSERT_EQ(medium->listen(GetParam().address(2), [calls](const std::string&) { ++*calls; }),
            absl::OkStatus());
  std::jthread sender([&one](const std::stop_token& stop) {
    while (!stop.stop_requested()) {
      one.medium().send(GetParam().address(2), transport::lane::bulk, "x");
      std::this_thread::yield();
    }
  });
  const auto until = std::chrono::steady_clock::now() + timeout;
  while (*calls == 0 && std::chrono::steady_clock::now() < until) std::this_thread::yield();
  medium.reset();
  const int before = *calls;
  EXPECT_GT(before, 0);
  station three(3);
  EXPECT_TRUE(one.reaches(three, "meanwhile"));
  EXPECT_EQ(*calls, before);
}

TEST_P(transport_conformance, a_cluster_serves_through_a_follower_and_survives_its_leader) {
  config settings;
  caf::actor_system system(settings);
  std::vector<raft> nodes{start(system, 1), start(system, 2), start(system, 3)};
  for (auto& node : nodes) write_through(node, "at " + std::to_string(node.id().value) + " ", 20);
  node_id leader;
  const auto led = [&leader](const metrics& m) {
    return static_cast<bool>(leader = m.leader.node);
  };
  ASSERT_EQ(nodes[0].wait(led, timeout).get(), waited::ok);
  nodes[leader.value - 1].stop();
  write_through(nodes[leader.value % 3], "after ", 20);
}

}  // namespace troupe
