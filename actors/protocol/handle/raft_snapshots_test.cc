// Snapshots through the handle, and the memberships that a machine sees in log and snapshots.
#include <sys/resource.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "actors/protocol/handle/raft_fixture.h"
#include "actors/protocol/state/bytes_source.h"
#include "actors/restore.h"
#include "storage/on_disk.h"

namespace troupe {
namespace {

// Its state is all commands, one after the other. The query "told" gives the memberships that it
// has heard of, each with the length of the state at that time. "nice" gives the nice value of
// the thread that last restored it.
class chronicle final : public machine {
 public:
  void apply(log_index /*first*/, frames_view commands, frames& results) override {
    for (const auto command : commands) results.add(std::to_string((text_ += command).size()));
  }
  void query(std::string_view question, frames& results) override {
    if (question == "nice") return results.add(std::to_string(nice_));
    results.add(question == "told" ? told_ : std::to_string(text_.size()));
  }
  void set_membership(const log_id& /*at*/, const core::membership& members) override {
    const auto line = (std::ostringstream() << members << " at " << text_.size() << ';').str();
    if (std::exchange(members_, (std::ostringstream() << members).str()) != members_) told_ += line;
  }
  std::unique_ptr<snapshot_source> begin_snapshot() override {
    return std::make_unique<bytes_source>(text_);
  }
  absl::Status restore(snapshot_source& from) override {
    nice_ = ::getpriority(PRIO_PROCESS, 0);
    TROUPE_TRY_LET(text_, read_to_end(from));
    return absl::OkStatus();
  }

 private:
  std::string text_, members_, told_;
  int nice_ = 0;
};

class raft_snapshots_test : public raft_test {
 protected:
  raft_snapshots_test() { std::filesystem::create_directories(dir_); }
  void TearDown() override {
    raft_test::TearDown();
    std::filesystem::remove_all(dir_);
  }

  raft start_on_disk(uint64_t id, const core::membership& genesis = {}) {
    auto o = options_of(node_id(id), network_);
    o.storage = storage::open_on_disk(dir_of(id), o.id).value();
    o.snapshots = storage::open_snapshots(dir_of(id)).value();
    o.storage_blocks = true;
    o.machine = std::make_shared<chronicle>();
    o.genesis = genesis;
    network_->add(nodes_.emplace_back(start_node(system_, std::move(o)).value()));
    return nodes_.back();
  }
  // A cluster of one, with a snapshot of so many bytes.
  raft with_snapshot(uint64_t id, size_t bytes) {
    auto node = start_on_disk(id, members_of({id}));
    EXPECT_EQ(got(node.wait(until::leader_known(), patience)), waited::ok);
    EXPECT_EQ(got(node.write(std::string(bytes, 'x'))).code, raft_errc::none);
    EXPECT_EQ(got(node.order(snapshot_now{node.id()})).code, raft_errc::none);
    return node;
  }
  static void add(raft& leader, core::member_change::kind as, uint64_t id) {
    change_members c;
    c.changes.push_back({as, members_of({id}).nodes(), {}});
    // The leader may be registering a data directory, which is a change too.
    for (int attempt = 0; attempt < 100 && !leader.metrics().members.contains(node_id(id));
         ++attempt) {
      got(leader.write_blank());
      got(leader.order(c));
    }
  }
  static std::string ask_at(raft& node, log_index applied, const std::string& question) {
    const auto is_there = [applied](const metrics& m) { return m.applied >= applied; };
    EXPECT_EQ(got(node.wait(is_there, patience)), waited::ok);
    return got(node.read(question, read_mode::stale)).result;
  }
  std::string dir_of(uint64_t id) const { return dir_ + "/" + std::to_string(id); }

  const std::string dir_ = testing::TempDir() + "/snapshots", file_ = dir_ + "/backup";
};

TEST_F(raft_snapshots_test, a_running_node_follows_a_new_policy_of_compaction) {
  auto node = start_on_disk(1, members_of({1}));
  ASSERT_EQ(got(node.wait(until::leader_known(), patience)), waited::ok);
  ASSERT_EQ(got(node.write("a")).code, raft_errc::none);
  EXPECT_EQ(node.metrics().snapshot, log_index());
  ASSERT_EQ(got(node.set_compaction({.snapshot_after_entries = 1})), raft_errc::none);
  ASSERT_EQ(got(node.write("b")).code, raft_errc::none);
  EXPECT_EQ(got(node.wait(until::snapshot_at_least(log_index(1)), patience)), waited::ok);
}

TEST_F(raft_snapshots_test, a_saved_snapshot_begins_a_new_cluster) {
  auto old = with_snapshot(1, 3 << 20);
  auto stream = old.get_snapshot().value();
  ASSERT_EQ(stream.save(file_), absl::OkStatus());
  EXPECT_TRUE(absl::IsAlreadyExists(stream.save(file_)));
  EXPECT_TRUE(absl::IsFailedPrecondition(restore_backup(file_, dir_of(1), node_id(1), "a")));
  ASSERT_EQ(restore_backup(file_, dir_of(7), node_id(7), "in-process:7"), absl::OkStatus());
  auto restored = start_on_disk(7);
  ASSERT_EQ(got(restored.wait(until::leader_known(), patience)), waited::ok);
  EXPECT_EQ(got(restored.write("y")).result, std::to_string((3 << 20) + 1));
  EXPECT_NE(restored.metrics().cluster, old.metrics().cluster);
}

TEST_F(raft_snapshots_test, a_seeded_node_has_the_state_before_it_joins_and_then_follows_the_log) {
  auto leader = with_snapshot(1, 3 << 20), seeded = start_on_disk(2);
  EXPECT_TRUE(absl::IsNotFound(seeded.get_snapshot().status()));
  ASSERT_EQ(leader.get_snapshot().value().save(file_), absl::OkStatus());
  const auto file = snapshot_stream::open(file_).value();
  ASSERT_EQ(seeded.install_snapshot(file), absl::OkStatus());
  EXPECT_EQ(ask_at(seeded, file.name().last.index, "told"), "majority(1) at 3145728;");
  EXPECT_EQ(seeded.metrics().vote.leader, file.name().last.leader);
  EXPECT_EQ(seeded.install_snapshot(leader.get_snapshot().value()), absl::OkStatus());
  add(leader, core::member_change::kind::add_voters, 2);
  const auto written = got(leader.write("y"));
  EXPECT_EQ(ask_at(seeded, written.index, ""), written.result);
  EXPECT_EQ(seeded.metrics().snapshot, file.name().last.index);
}

TEST_F(raft_snapshots_test, a_leader_another_cluster_and_corrupt_bytes_are_refused) {
  auto first = with_snapshot(1, 1000), other = with_snapshot(5, 10), empty = start_on_disk(2);
  EXPECT_TRUE(absl::IsFailedPrecondition(first.install_snapshot(first.get_snapshot().value())));
  ASSERT_EQ(first.get_snapshot().value().save(file_), absl::OkStatus());
  std::fstream(file_).seekp(-100, std::ios::end).put('!');
  EXPECT_TRUE(absl::IsDataLoss(empty.install_snapshot(snapshot_stream::open(file_).value())));
  ASSERT_EQ(empty.install_snapshot(first.get_snapshot().value()), absl::OkStatus());
  EXPECT_EQ(empty.install_snapshot(other.get_snapshot().value()).message(),
            "the snapshot is of another cluster");
  EXPECT_EQ(ask_at(empty, first.metrics().snapshot, ""), "1000");
}

TEST_F(raft_snapshots_test, the_backup_of_an_earlier_cluster_at_the_same_address_is_refused) {
  auto earlier = with_snapshot(1, 1);
  for (int i = 0; i < 20; ++i) got(earlier.write("x"));
  ASSERT_EQ(got(earlier.order(snapshot_now{earlier.id()})).code, raft_errc::none);
  ASSERT_EQ(earlier.get_snapshot().value().save(file_), absl::OkStatus());
  ASSERT_TRUE(earlier.shutdown(patience));
  std::filesystem::remove_all(dir_of(1));
  auto leader = with_snapshot(1, 5), learner = start_on_disk(2);
  add(leader, core::member_change::kind::add_nodes, 2);
  ask_at(learner, got(leader.write("y")).index, "");
  auto backup = snapshot_stream::open(file_).value();
  ASSERT_EQ(backup.cluster(), learner.metrics().cluster);
  EXPECT_EQ(learner.metrics().founding, leader.metrics().founding);
  EXPECT_EQ(learner.install_snapshot(backup).message(), "the snapshot is of another cluster");
  const snapshot_stream by_program(backup.cluster(), backup.name(),
                                   [&](uint64_t /*offset*/) { return backup.next(); });
  EXPECT_EQ(learner.install_snapshot(by_program).message(), "the snapshot is of another cluster");
  EXPECT_EQ(ask_at(learner, got(leader.write("z")).index, ""), "7");
}

TEST_F(raft_snapshots_test, a_machine_sees_the_memberships_in_log_order_and_after_a_restart) {
  auto leader = with_snapshot(1, 1), learner = start_on_disk(2);
  add(leader, core::member_change::kind::add_nodes, 2);
  const auto written = got(leader.write("y")).index;
  const auto* all = "majority(1) at 0;majority(1) learners {2} at 1;";
  EXPECT_EQ(ask_at(leader, written, "told"), all);
  EXPECT_EQ(ask_at(learner, written, "told"), all);
  leader.stop();
  learner.stop();
  ASSERT_TRUE(leader.shutdown(patience));
  auto again = start_on_disk(1);
  EXPECT_EQ(ask_at(again, written, "told"), "majority(1) at 1;majority(1) learners {2} at 1;");
}

TEST_F(raft_snapshots_test, a_snapshot_is_loaded_at_low_priority_only_where_another_node_serves) {
  auto leader = with_snapshot(1, 1), learner = start_on_disk(2);
  const auto snapshot = leader.metrics().snapshot;
  ASSERT_EQ(got(leader.order(purge_now{leader.id(), snapshot})).code, raft_errc::none);
  add(leader, core::member_change::kind::add_nodes, 2);
  EXPECT_GE(std::stoi(ask_at(learner, snapshot, "nice")), 10);
  leader.stop();
  learner.stop();
  ASSERT_TRUE(leader.shutdown(patience));
  auto again = start_on_disk(1);
  EXPECT_EQ(std::stoi(ask_at(again, snapshot, "nice")), ::getpriority(PRIO_PROCESS, 0));
}

}  // namespace
}  // namespace troupe
