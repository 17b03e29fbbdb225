// Erased data leaves the files of all nodes in time, at no needless cost.
#include <array>
#include <string>

#include <caf/event_based_actor.hpp>
#include <gtest/gtest.h>

#include "actors/command_format.h"
#include "actors/protocol/handle/raft_fixture.h"
#include "actors/protocol/state/bytes_source.h"
#include "storage/durable/durable_storage.h"
#include "storage/env/files.h"
#include "storage/env/memory_env.h"

namespace troupe {
namespace {

using namespace std::chrono_literals;

constexpr duration period = 64s;
constexpr std::string_view secret = "a secret";

// Has one value, which each command overwrites.
struct one_value final : machine {
  void apply(log_index, frames_view commands, frames& results) override {
    for (const auto command : commands) {
      value = command;
      results.add("");
    }
  }
  void query(std::string_view, frames& results) override { results.add(value); }
  std::unique_ptr<snapshot_source> begin_snapshot() override {
    ++snapshots;
    return std::make_unique<bytes_source>(value + leftover);
  }
  absl::Status restore(snapshot_source& from) override {
    ++restores;
    TROUPE_TRY_LET(value, read_to_end(from));
    return absl::OkStatus();
  }
  void set_time(log_time now) override {
    time = now;
    if (!expiry || expiry > now) return;
    value = "expired";
    expiry = {};
  }
  log_time due() const override { return expiry; }
  absl::StatusOr<bool> remove_erased() override {
    if (absl::IsDataLoss(failure)) throw machine_storage_failure("its disk has failed");
    TROUPE_TRY(failure);
    if (!std::exchange(is_removing, true)) removing = leftover;
    if (is_slow) return false;
    if (leftover == removing) leftover.clear();
    is_removing = false;
    return true;
  }

  std::string value;
  std::string leftover;  // erased data in its own files, which snapshots copy
  std::string removing;  // what the present series of calls has found
  log_time time, expiry;
  int snapshots = 0, restores = 0;
  bool is_slow = false, is_removing = false;
  absl::Status failure;
};

struct eraser_disks {
  std::array<storage::memory_env, 3> disks;
};

// The disks outlive the actors.
class eraser_test : protected eraser_disks, public virtual_raft_test {
 protected:
  void start_all(std::initializer_list<uint64_t> ids) {
    genesis_ = members_of(ids);
    for (const auto id : ids) nodes_.push_back(open(id));
    ASSERT_TRUE(run_until([this] { return leader() != nullptr; }));
    write("first");
  }
  raft open(uint64_t id) {
    auto o = options_of(node_id(id), network_);
    storage::durable_options log{"data", o.id, id};
    log.log.segments = {KiB(16), KiB(1)};
    o.storage = storage::durable_storage::open(disks[id - 1], log).value();
    o.snapshots = storage::snapshot_store::open(disks[id - 1], "data/snapshots").value();
    o.machine = machines_[id - 1] = std::make_shared<one_value>();
    o.genesis = genesis_;
    o.clock = calendar_;
    o.check_interval = 10s;
    o.stop_snapshot_timeout = 0s;
    o.compaction.erase_within = erase_within_;
    auto node = start_node(system_, std::move(o)).value();
    network_->add(node);
    return node;
  }
  void restart_the_only_node() {
    nodes_[0].stop();
    pass(1s);
    nodes_.clear();
    pass(1s);
    nodes_.push_back(open(1));
  }
  void pass(duration time) {
    const auto end = now() + time;
    const auto sleeper = system_.spawn([end](caf::event_based_actor* self) -> caf::behavior {
      self->scheduled_send(self, end, tick{});
      return {[self](const tick&) { self->quit(); }};
    });
    run_until([&] { return now() >= end; }, time);
  }
  void write(std::string_view value) {
    ASSERT_EQ(got(leader()->write(value)).code, raft_errc::none);
  }
  void write_and_overwrite_the_secret() {
    write(secret);
    write("harmless");
  }
  std::future<admin_reply> order(raft& at, duration timeout = 10s) {
    return at.order(snapshot_now{at.id(), /*erases=*/true}, timeout);
  }

  bool has_secret(node_id id) {
    auto& disk = disks[id.value - 1];
    for (const std::string dir : {"data/log", "data/snapshots"})
      for (const auto& name : disk.list(dir).value_or(std::vector<std::string>()))
        if (storage::read_file(disk, dir + "/" + name).value().find(secret) != std::string::npos)
          return true;
    return false;
  }
  size_t nodes_with_secret() {
    return std::ranges::count_if(nodes_, [this](raft& node) { return has_secret(node.id()); });
  }

  duration erase_within_ = period;
  core::membership genesis_;
  wall_clock calendar_{log_time(1'800'000'000'000), now()};
  std::array<std::shared_ptr<one_value>, 3> machines_;
};

TEST_F(eraser_test, a_busy_cluster_erases_in_time_and_sends_no_snapshot) {
  start_all({1, 2, 3});
  for (int round = 0; round < 2; ++round) {
    const auto end = now() + period;
    write_and_overwrite_the_secret();
    pass(1s);
    ASSERT_EQ(nodes_with_secret(), 3U);
    while (now() < end - 1s) {
      write("harmless");
      pass(500ms);
    }
    EXPECT_EQ(nodes_with_secret(), 0U);
  }
  for (const auto& m : machines_) {
    EXPECT_EQ(m->restores, 0);
    EXPECT_LE(m->snapshots, 4);
  }
}

TEST_F(eraser_test, the_log_keeps_the_entries_of_the_last_moments_for_followers_and_subscribers) {
  start_all({1});
  while (!nodes_[0].metrics().erased) {
    write("harmless");
    pass(100ms);
  }
  const auto m = nodes_[0].metrics();
  EXPECT_EQ(m.purged, m.erased);
  EXPECT_GT(m.applied.value - m.purged.value, period / 16 / 200ms);
}

TEST_F(eraser_test, an_idle_cluster_erases_once_and_then_takes_no_snapshot) {
  start_all({1, 2, 3});
  write_and_overwrite_the_secret();
  pass(period);
  EXPECT_EQ(nodes_with_secret(), 0U);
  const auto applied = leader()->metrics().applied;
  pass(2 * period);
  ASSERT_GT(leader()->metrics().applied, applied) << "blank entries ask for digests";
  for (const auto& m : machines_) EXPECT_EQ(m->snapshots, 1);
}

TEST_F(eraser_test, what_expires_without_a_command_is_erased_too) {
  start_all({1});
  write("tells the time");
  machines_[0]->expiry = machines_[0]->time + 100'000;
  write(secret);
  pass(99s);
  ASSERT_EQ(nodes_with_secret(), 1U);
  pass(1s + period);
  EXPECT_EQ(nodes_with_secret(), 0U);
}

TEST_F(eraser_test, restarts_neither_defer_nor_repeat_it) {
  start_all({1});
  write_and_overwrite_the_secret();
  for (const auto end = now() + period - 12s; now() < end; pass(10s)) restart_the_only_node();
  EXPECT_EQ(nodes_with_secret(), 0U);
  const auto snapshot = nodes_[0].metrics().snapshot;
  EXPECT_EQ(nodes_[0].metrics().erased, snapshot);
  restart_the_only_node();
  pass(2 * period);
  EXPECT_EQ(machines_[0]->snapshots, 0);
  EXPECT_EQ(machines_[0]->value, "harmless");
}

TEST_F(eraser_test, without_a_period_only_an_order_erases_and_only_at_its_node) {
  erase_within_ = 0s;
  start_all({1, 2, 3});
  write(secret);
  pass(period);
  write("harmless");
  auto& follower = nodes_[leader()->id().value % 3];
  EXPECT_EQ(got(order(follower)).code, raft_errc::none);
  EXPECT_FALSE(has_secret(follower.id()));
  EXPECT_EQ(nodes_with_secret(), 2U);
  EXPECT_EQ(got(order(*leader())).code, raft_errc::none);
  EXPECT_EQ(nodes_with_secret(), 1U);
  write("the log goes on");
}

TEST_F(eraser_test, a_node_that_takes_no_snapshots_by_itself_waits_for_an_order) {
  start_all({1});
  caf::anon_send(nodes_[0].server(), configure{.compaction = core::compaction{0, byte_count(0)}});
  pass(1s);
  pass(period);
  EXPECT_EQ(machines_[0]->snapshots, 0);
}

TEST_F(eraser_test, a_snapshot_of_the_same_entry_is_made_again_when_the_machine_is_clean) {
  start_all({1});
  machines_[0]->leftover = secret;
  const auto first = got(nodes_[0].order(snapshot_now{node_id(1)}));
  ASSERT_EQ(nodes_with_secret(), 1U);
  EXPECT_EQ(got(order(nodes_[0])).at, first.at);
  EXPECT_EQ(nodes_with_secret(), 0U);
}

TEST_F(eraser_test, an_order_does_not_rely_on_a_removal_that_began_before_it) {
  start_all({1});
  machines_[0]->is_slow = true;
  ASSERT_TRUE(run_until([this] { return machines_[0]->is_removing; }));
  for (const std::string erased : {"the first secret", "a secret"}) {
    write(erased);
    write("harmless");
    machines_[0]->leftover = erased;
    EXPECT_EQ(got(order(nodes_[0], 1s)).code, raft_errc::outcome_unknown);
    machines_[0]->is_slow = false;
    ASSERT_TRUE(run_until([this] { return !machines_[0]->is_removing; }));
    machines_[0]->is_slow = true;
  }
  machines_[0]->is_slow = false;
  ASSERT_TRUE(run_until([this] { return !nodes_[0].metrics().is_erasing; }));
  EXPECT_EQ(nodes_with_secret(), 0U);
}

TEST_F(eraser_test, orders_wait_for_each_other) {
  start_all({1});
  machines_[0]->is_slow = true;
  auto first = order(nodes_[0]);
  pass(1s);
  write_and_overwrite_the_secret();
  auto second = order(nodes_[0]);
  pass(1s);
  machines_[0]->is_slow = false;
  EXPECT_EQ(got(std::move(first)).code, raft_errc::none);
  EXPECT_EQ(got(std::move(second)).code, raft_errc::none);
  EXPECT_EQ(nodes_with_secret(), 0U);
}

TEST_F(eraser_test, a_removal_that_does_not_end_gets_a_warning_when_the_time_is_up) {
  const auto warns_within = [this](duration time) {
    testing::internal::CaptureStderr();
    pass(time);
    return testing::internal::GetCapturedStderr().find("not removed in time") != std::string::npos;
  };
  start_all({1});
  machines_[0]->is_slow = true;
  EXPECT_FALSE(warns_within(period / 8 * 5));
  EXPECT_TRUE(warns_within(period / 2));
  machines_[0]->is_slow = false;
  pass(period / 8);
  EXPECT_FALSE(warns_within(2 * period));
}

TEST_F(eraser_test, a_failure_of_the_machines_disk_ends_the_node) {
  start_all({1});
  machines_[0]->failure = absl::DataLossError("");
  pass(period);
  EXPECT_EQ(nodes_[0].metrics().failure, raft_errc::storage_failed);
}

TEST_F(eraser_test, a_failure_is_told_and_tried_again) {
  start_all({1});
  write_and_overwrite_the_secret();
  machines_[0]->failure = absl::UnavailableError("its disk is slow");
  EXPECT_EQ(got(order(nodes_[0])).code, raft_errc::machine_failed);
  pass(period);
  EXPECT_FALSE(nodes_[0].metrics().erased);
  machines_[0]->failure = absl::OkStatus();
  pass(period / 8);
  EXPECT_EQ(nodes_with_secret(), 0U);
}

}  // namespace
}  // namespace troupe
