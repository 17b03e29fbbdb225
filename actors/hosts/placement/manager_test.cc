// Hosts that manage themselves, with real threads and files.
#include <atomic>
#include <filesystem>
#include <map>
#include <random>
#include <string>

#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "actors/group_host.h"
#include "actors/hosts/direct_transport.h"
#include "actors/hosts/host_vitals.h"
#include "actors/hosts/last_announcement.h"
#include "actors/prometheus/host_metrics.h"
#include "actors/protocol/handle/raft_fixture.h"
#include "actors/transport_network.h"
#include "caf/scoped_actor.hpp"
#include "storage/on_disk.h"

namespace troupe::planning {
namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

class manager_test : public testing::Test {
 protected:
  static constexpr size_t group_count = 4;  // and the system group

  ~manager_test() override {
    for (auto& [id, running] : hosts_) running.stop();
    for (auto& [id, running] : hosts_) EXPECT_TRUE(running.shutdown(patience));
    std::filesystem::remove_all(dir_);
  }

  void start(uint64_t id) {
    group_host_options o;
    o.id = node_id(id);
    o.address = absl::StrCat(prefix_, id);
    for (uint64_t other = 1; other <= founder_count_; ++other)
      o.cluster[node_id(other)] = absl::StrCat(prefix_, other);
    const auto make = [this, id](const std::string& group) {
      return id == broken_host_ && group == "g0" ? nullptr : std::make_shared<counter>();
    };
    o.kinds = {{.name = "counter", .make_machine = make, .replicas = 3}};
    o.management = {.is_on = is_managed_, .zone = zones_[id], .replace_after = replace_after_};
    o.storage = storage::open_groups_on_disk(
                    {.dir = absl::StrCat(dir_, "/", id), .host = o.id, .journal = MiB(4)},
                    storage::sync_mode::never)
                    .value();
    auto medium = std::make_unique<direct_transport>(medium_);
    const auto network = transport_network::open(system_, std::move(medium), o.address).value();
    o.resolve = network.resolve(o.timing);
    const auto& started =
        hosts_.emplace(id, start_group_host(system_, std::move(o)).value()).first->second;
    network.publish(started.id(), started.server(), started.config().timing);
  }
  void stop(uint64_t id) {
    ASSERT_TRUE(hosts_.at(id).shutdown(patience));
    hosts_.erase(id);
  }
  void start_cluster(uint64_t size) {
    for (uint64_t id = 1; id <= 3; ++id) start(id);
    for (size_t i = 0; i < group_count; ++i)
      ASSERT_EQ(hosts_.at(1).create(absl::StrCat("g", i), "counter", {}, patience),
                absl::OkStatus());
    for (uint64_t id = 4; id <= size; ++id) start(id);
  }

  // Asks every 20 ms. The deadline is long because a busy machine causes elections, and each new
  // planner begins the moves again.
  static bool becomes_true(const std::function<bool()>& holds, duration within = 2min) {
    std::promise<void> never;
    const auto pause = never.get_future();
    for (const auto end = steady_clock::now() + within; !holds(); pause.wait_for(20ms))
      if (steady_clock::now() > end) return false;
    return true;
  }
  proto::Announcement last() const {
    return host_vitals::announcement_of(hosts_.begin()->second).value_or(proto::Announcement());
  }
  // The numbers of replicas that the running hosts really have, once the planner has no more to do.
  testing::AssertionResult comes_to_rest_with(const std::map<uint64_t, size_t>& least) {
    const auto has_its_share = [&](const auto& wanted) {
      const auto count = hosts_.at(wanted.first).group_names().size();
      return wanted.second == 0 ? count == 0 : count >= wanted.second;
    };
    const auto rests = [&] {
      size_t total = 0;
      for (const auto& [id, host] : hosts_) total += host.group_names().size();
      const auto now = last();
      return now.planner() != 0 && now.running().empty() && now.waiting() == 0 &&
             total == 3 * (group_count + 1) && std::ranges::all_of(least, has_its_share);
    };
    if (becomes_true(rests)) return testing::AssertionSuccess();
    return testing::AssertionFailure() << last().DebugString();
  }
  // At any replica that takes it.
  bool write(const std::string& group, const std::string& command) {
    return becomes_true([&] {
      return std::ranges::any_of(hosts_, [&](const auto& host) {
        auto replica = host.second.find(group);
        return replica.ok() && replica->write(command).get().ok();
      });
    });
  }
  // Sends a write to each host that `id` knows, as a handle does in turn. Returns how many took it.
  size_t write_through_all(uint64_t id, const std::string& group) {
    const caf::scoped_actor self(system_);
    size_t taken = 0;
    for (const auto& server : hosts_.at(id).servers_of(group)())
      self->request(server, patience, propose{.commands = commands(1), .patience = 1s})
          .receive([&](const outcome& o) { taken += o.code == raft_errc::none ? 1 : 0; },
                   [](const caf::error&) {});
    return taken;
  }
  void drain(uint64_t id) {
    proto::ClusterMapCommand command;
    command.set_drain(id);
    ASSERT_TRUE(write(system_group, command.SerializeAsString()));
  }
  void pause(bool is_paused) {
    proto::ClusterMapCommand command;
    command.set_pause(is_paused);
    ASSERT_TRUE(write(system_group, command.SerializeAsString()));
  }
  bool is_stuck_by(const std::string& why) {
    return becomes_true([&] {
      const auto now = last();
      return std::ranges::any_of(now.stuck(),
                                 [&](const auto& s) { return s.why().starts_with(why); });
    });
  }
  bool has_voter(const std::string& group, uint64_t id) {
    return std::ranges::any_of(hosts_, [&](const auto& host) {
      const auto replica = host.second.find(group);
      return replica.ok() && replica->voter_ids().contains(node_id(id));
    });
  }

  struct config : caf::actor_system_config {
    config() { prepare_remote(*this); }
  };
  const std::string dir_ = absl::StrCat(testing::TempDir(), "/hosts-", std::random_device()());
  std::string prefix_ = "host-";
  uint64_t founder_count_ = 3;
  bool is_managed_ = true;
  duration replace_after_ = 1s;
  std::map<uint64_t, std::string> zones_;
  std::atomic<uint64_t> broken_host_ = 0;
  config config_;
  caf::actor_system system_{config_};
  std::shared_ptr<direct_transport::medium> medium_ = std::make_shared<direct_transport::medium>();
  std::map<uint64_t, group_host> hosts_;
};

TEST_F(manager_test, a_cluster_opts_in_by_a_rolling_restart_and_spreads_over_zones) {
  is_managed_ = false;
  zones_ = {{1, "a"}, {2, "a"}, {3, "b"}, {4, "c"}};
  replace_after_ = 1min;
  start_cluster(4);
  is_managed_ = true;
  for (uint64_t id = 1; id <= 4; ++id) {
    EXPECT_FALSE(last().has_cluster_map());
    stop(id);
    start(id);
  }
  EXPECT_TRUE(comes_to_rest_with({{1, 2}, {2, 2}, {3, 5}, {4, 5}}));
}

TEST_F(manager_test, a_dead_host_is_replaced_neither_early_nor_never_while_planners_change) {
  replace_after_ = 4s;
  start_cluster(4);
  ASSERT_TRUE(comes_to_rest_with({{1, 3}, {2, 3}, {3, 3}, {4, 3}}));
  const auto names = hosts_.at(4).group_names();
  const auto died = steady_clock::now();
  stop(4);
  auto next_transfer = died;
  EXPECT_TRUE(becomes_true([&] {
    if (steady_clock::now() >= next_transfer) {
      next_transfer = steady_clock::now() + replace_after_ * 3 / 4;
      for (const auto& [id, host] : hosts_)
        if (auto r = host.find(system_group); r.ok() && r->is_leader()) r->order(transfer{});
    }
    return std::ranges::any_of(names, [&](const auto& group) { return !has_voter(group, 4); });
  }));
  EXPECT_GT(steady_clock::now() - died, replace_after_ - 500ms);
  EXPECT_TRUE(comes_to_rest_with({{1, 5}, {2, 5}, {3, 5}}));
  EXPECT_TRUE(becomes_true([&] { return last().cluster_map().hosts_size() == 3; }));
}

TEST_F(manager_test, the_silence_of_a_new_host_counts_from_its_join) {
  replace_after_ = 3s;
  start_cluster(3);
  ASSERT_TRUE(comes_to_rest_with({{1, 5}, {2, 5}, {3, 5}}));
  const auto old_enough = steady_clock::now() + replace_after_;
  ASSERT_TRUE(becomes_true([&] { return steady_clock::now() > old_enough; }));
  const auto version = last().cluster_map().version();
  proto::ClusterMapCommand command;
  command.mutable_join()->set_address("silent");
  command.mutable_join()->set_join_token(1);
  const auto joined = steady_clock::now();
  ASSERT_TRUE(write(system_group, command.SerializeAsString()));
  EXPECT_TRUE(becomes_true([&] {
    const auto now = last().cluster_map();
    return now.version() > version + 1 && now.hosts_size() == 3;
  }));
  EXPECT_GE(steady_clock::now() - joined, replace_after_);
}

TEST_F(manager_test, a_host_that_returns_after_its_replacement_is_cleaned_and_used_again) {
  zones_ = {{1, "a"}, {2, "b"}, {3, "c"}, {4, "a"}};
  start_cluster(4);
  ASSERT_TRUE(comes_to_rest_with({{1, 2}, {2, 5}, {3, 5}, {4, 2}}));
  stop(3);
  ASSERT_TRUE(comes_to_rest_with({{1, 5}, {2, 5}, {4, 5}}));
  ASSERT_TRUE(becomes_true([&] { return last().cluster_map().hosts_size() == 3; }));
  start(3);
  EXPECT_TRUE(comes_to_rest_with({{1, 2}, {2, 5}, {3, 5}, {4, 2}}));
  for (const auto& group : hosts_.at(3).group_names()) EXPECT_TRUE(has_voter(group, 3)) << group;
}

TEST_F(manager_test, drained_hosts_stay_empty_over_a_restart_and_the_last_three_serve) {
  replace_after_ = 1min;
  start_cluster(5);
  ASSERT_TRUE(comes_to_rest_with({{4, 3}, {5, 3}}));
  drain(1);
  drain(2);
  ASSERT_TRUE(comes_to_rest_with({{1, 0}, {2, 0}}));
  drain(3);
  drain(4);
  drain(5);
  for (uint64_t id = 1; id <= 5; ++id) stop(id);
  for (uint64_t id = 1; id <= 5; ++id) start(id);
  EXPECT_TRUE(is_stuck_by("no host can take the replica of host 3"));
  EXPECT_TRUE(comes_to_rest_with({{1, 0}, {2, 0}}));
  EXPECT_TRUE(write("g0", "1"));
}

TEST_F(manager_test, a_replica_that_stays_failed_on_a_running_host_is_replaced) {
  start_cluster(3);
  ASSERT_TRUE(comes_to_rest_with({}));
  broken_host_ = 2;
  stop(2);
  start(2);
  EXPECT_TRUE(is_stuck_by("no host can take the lost replica of host 2"));
  start(4);
  EXPECT_TRUE(becomes_true([&] { return has_voter("g0", 4) && !has_voter("g0", 2); }));
  EXPECT_TRUE(comes_to_rest_with({{2, 3}, {4, 3}}));
}

TEST_F(manager_test, a_host_that_returns_empty_with_its_id_is_ready_only_with_its_replicas) {
  replace_after_ = 10min;
  start_cluster(3);
  ASSERT_TRUE(comes_to_rest_with({}));
  for (size_t i = 0; i < group_count; ++i) ASSERT_TRUE(write(absl::StrCat("g", i), "1"));
  for (uint64_t id = 1; id <= 3; ++id) {
    stop(id);
    std::filesystem::remove_all(absl::StrCat(dir_, "/", id));
    start(id);
    ASSERT_TRUE(becomes_true([&] {
      return host_vitals::parts_of(hosts_.at(id)).why_unplaced().empty();
    })) << last().DebugString();
    ASSERT_EQ(hosts_.at(id).group_names().size(), group_count + 1);
  }
  EXPECT_TRUE(becomes_true([&] { return got(hosts_.at(1).find("g0")->read("")).result > "0"; }));
}

TEST_F(manager_test, a_new_host_takes_no_identity_from_a_host_that_it_does_not_name) {
  replace_after_ = 10min;
  start_cluster(3);
  ASSERT_TRUE(comes_to_rest_with({}));
  stop(1);
  std::filesystem::remove_all(dir_ + "/1");
  founder_count_ = 1;
  start(1);
  const auto& parts = host_vitals::parts_of(hosts_.at(1));
  ASSERT_TRUE(becomes_true([&] { return parts.why_unplaced().ends_with("`ctl init`"); }));
  EXPECT_TRUE(absl::IsUnavailable(hosts_.at(1).create("g0", "counter", {}, 500ms)));
  EXPECT_EQ(write_through_all(1, "g0"), 0U);
  EXPECT_TRUE(hosts_.at(1).group_names().empty());
}

TEST_F(manager_test, nothing_moves_during_a_pause) {
  start_cluster(3);
  ASSERT_TRUE(comes_to_rest_with({}));
  pause(true);
  start(4);
  EXPECT_TRUE(becomes_true([&] { return last().waiting() == 3; }));
  EXPECT_FALSE(becomes_true([&] { return !hosts_.at(4).group_names().empty(); }, 1s));
  const auto metrics = prometheus_text(hosts_.at(1));
  EXPECT_NE(metrics.find("troupe_moves_waiting 3\n"), std::string::npos) << metrics;
  EXPECT_NE(metrics.find("troupe_moves_paused 1\n"), std::string::npos);
  pause(false);
  EXPECT_TRUE(comes_to_rest_with({{4, 3}}));
}

TEST_F(manager_test, groups_serve_and_hosts_restart_while_the_system_group_is_down) {
  replace_after_ = 1min;
  start_cluster(5);
  ASSERT_TRUE(comes_to_rest_with({{4, 3}, {5, 3}}));
  for (uint64_t id = 1; id <= 5; ++id) stop(id);
  for (uint64_t id = 1; id <= 5; ++id) {
    start(id);
    if (auto replica = hosts_.at(id).find(system_group); replica.ok()) replica->stop();
    EXPECT_EQ(hosts_.at(id).hosts().size(), 5U);
  }
  for (size_t i = 0; i < group_count; ++i) EXPECT_TRUE(write(absl::StrCat("g", i), "1"));
  EXPECT_EQ(hosts_.at(5).create("new", "counter", {}, patience), absl::OkStatus());
  EXPECT_EQ(std::ranges::count_if(hosts_, [](const auto& h) { return h.second.find("new").ok(); }),
            3);
}

TEST_F(manager_test, a_system_group_that_is_removed_returns_for_the_same_cluster) {
  start_cluster(4);
  ASSERT_TRUE(comes_to_rest_with({{4, 3}}));
  pause(true);
  ASSERT_TRUE(becomes_true([&] { return last().cluster_map().paused(); }));
  const auto id = last().cluster_map().id();
  ASSERT_EQ(hosts_.at(1).remove(system_group, patience), absl::OkStatus());
  EXPECT_TRUE(becomes_true([&] { return !last().cluster_map().paused(); }));
  EXPECT_EQ(last().cluster_map().id(), id);
  EXPECT_TRUE(comes_to_rest_with({{4, 3}}));
}

TEST_F(manager_test, a_new_cluster_at_the_address_of_a_host_takes_no_write_of_the_old_one) {
  replace_after_ = 1min;
  start_cluster(3);
  ASSERT_TRUE(comes_to_rest_with({}));
  for (uint64_t id = 1; id <= 3; ++id) stop(id);
  std::filesystem::remove_all(dir_ + "/1");
  founder_count_ = 1;
  start(1);
  ASSERT_EQ(hosts_.at(1).create("g0", "counter", {}, patience), absl::OkStatus());
  // before its planner has announced the new id
  stop(1);
  start(1);
  founder_count_ = 3;
  start(2);
  start(3);

  ASSERT_TRUE(becomes_true([&] { return hosts_.at(1).find("g0")->is_leader(); }));
  ASSERT_TRUE(becomes_true([&] { return write_through_all(2, "g0") >= 2; }));
  EXPECT_FALSE(becomes_true([&] { return write_through_all(2, "g0") > 2; }, 1s));
  EXPECT_FALSE(hosts_.at(2).reaches(node_id(1)));
  EXPECT_EQ(got(hosts_.at(1).find("g0")->read("")).result, "0");
}

TEST_F(manager_test, a_cluster_at_new_addresses_forgets_the_old_ones) {
  replace_after_ = 1min;
  start_cluster(4);
  ASSERT_TRUE(comes_to_rest_with({{4, 3}}));
  for (uint64_t id = 1; id <= 4; ++id) stop(id);
  prefix_ = "copy-";
  for (uint64_t id = 1; id <= 3; ++id) start(id);
  ASSERT_TRUE(becomes_true([&] { return last().planner() != 0; }));
  const auto cluster_map = last().cluster_map();
  for (const auto& host : cluster_map.hosts()) EXPECT_FALSE(host.address().starts_with("host-"));
}

}  // namespace
}  // namespace troupe::planning
