// Machine versions and digests in whole nodes, in virtual time.
#include "actors/exactly_once.h"
#include "actors/programs/sessions/bundle.h"
#include "actors/protocol/handle/raft_fixture.h"
#include "actors/protocol/messages/membership_codec.h"
#include "actors/protocol/state/bytes_source.h"
#include "actors/runtime/compat/mail.h"
#include "storage/env/memory_env.h"

namespace troupe {
namespace {

using namespace std::chrono_literals;

// Its state is the story of all that happened to it: each command with its version, and migrations.
class storyteller final : public machine {
 public:
  explicit storyteller(version_range range) : range_(range), version_(range.oldest) {}

  void apply(log_index first, frames_view commands, frames& results) override {
    for (const auto command : commands) {
      if (command == "poison") throw std::runtime_error("poisoned");
      story += std::string(command) + std::to_string(version_.value) + " ";
      results.add(story);
    }
    reached = first + (commands.size() - 1);
  }
  void skip(log_index last) override { reached = last; }
  void query(std::string_view /*question*/, frames& results) override { results.add(story); }
  std::unique_ptr<snapshot_source> begin_snapshot() override {
    if (on_copy) on_copy();
    return std::make_unique<bytes_source>("." + story);
  }
  absl::Status restore(snapshot_source& from) override {
    story = read_to_end(from).value().substr(1);
    reached = from.last();
    return absl::OkStatus();
  }
  std::unique_ptr<digest_source> begin_digest() override {
    ++digests;
    return digest_of(begin_snapshot());
  }
  version_range supported_versions() const override { return range_; }
  machine_version oldest_served_version() const override { return served_from; }
  machine_version served_from;
  void set_version(machine_version now) override {
    EXPECT_TRUE(range_.contains(now)) << now;
    version_ = now;
  }
  void migrate(machine_version to) override { story += ">" + std::to_string(to.value) + " "; }
  log_index applied() const override { return on_disk ? reached : log_index(); }

  std::string story;
  log_index reached;
  int digests = 0;
  bool on_disk = false;
  std::function<void()> on_copy;  // of the state, for a snapshot or a digest

 private:
  version_range range_;
  machine_version version_;
};

class versions_test : public virtual_raft_test {
 protected:
  ~versions_test() override {
    for (auto& node : nodes_) node.stop();
    for (auto& server : old_servers) caf::anon_send_exit(server, caf::exit_reason::kill);
    run();
  }

  void start_all(std::initializer_list<uint64_t> ids, version_range range) {
    create(ids, range);
    await_leader();
  }
  void create(std::initializer_list<uint64_t> ids, version_range range) {
    genesis = members_of(ids);
    if (has_sole_voter) genesis = {members_of({1}).configs(), genesis.nodes()};
    for (const auto id : ids) {
      disks.push_back(
          {std::make_shared<storage::memory_storage>(), std::make_unique<storage::memory_env>()});
      machines.emplace_back();
      nodes_.push_back(open(id, range));
    }
  }
  // Peers in one process keep the handle of a node, so all are restarted together.
  void restart(const std::vector<version_range>& ranges) {
    for (auto& node : nodes_) node.stop();
    run();
    for (size_t i = 0; i < nodes_.size(); ++i) nodes_[i] = open(i + 1, ranges[i]);
    await_leader();
  }
  void await_leader() {
    run_until([] { return false; }, 3s);
    ASSERT_NE(leader(), nullptr);
  }
  raft open(uint64_t id, version_range range) {
    auto o = options_of(node_id(id), network_);
    auto fresh = std::make_shared<storyteller>(range);
    auto& kept = machines[id - 1];
    fresh->on_disk = on_disk;
    fresh->served_from = served_from;
    if (on_disk && kept) {
      fresh->story = kept->story;
      fresh->reached = kept->reached;
    }
    kept = fresh;
    o.machine = sessions_since ? exactly_once(kept, sessions_since) : kept;
    o.storage = disks[id - 1].log;
    o.snapshots = storage::snapshot_store::open(*disks[id - 1].files, "snapshots").value();
    o.genesis = genesis;
    o.auto_upgrade = automatic;
    o.check_interval = 1min;
    o.skip_entries = skipped;
    o.compaction.keep_entries = 0;
    auto node = start_node(system_, std::move(o)).value();
    network_->add(node);
    return node;
  }
  // As a leader of 0.5.0 has left it: its memberships have no version.
  void stop_with_old_log() {
    auto members = leader()->metrics().members;
    members.set_version(cluster_version::none);
    for (auto& node : nodes_) node.stop();
    run();
    for (auto& [log, files] : disks) {
      batch_builder entry;
      entry.add(encode_membership(members));
      const std::vector last{
          entry.seal(batch_kind::membership, log->tail().last.leader, log->tail())};
      ASSERT_EQ(log->append(last), absl::OkStatus());
    }
  }
  // A member of release 0.6.0, which answers only a request for its status.
  void start_old_release(uint64_t id) {
    status own{.id = node_id(id)};
    own.machine.offer.cluster = cluster_version::outcomes;
    const auto server = old_servers.emplace_back(system_.spawn([own](caf::event_based_actor* self) {
      compat::set_default_handler(self, [](const compat::content&) { return false; });
      return caf::behavior{[own](const status_request&) { return own; }};
    }));
    network_->add(node_id(id), caf::actor_cast<server_actor>(server));
  }
  std::string write(std::string_view command) { return got(leader()->write(command)).result; }
  admin_reply order(admin_command command) { return got(leader()->order(std::move(command))); }

  struct disk {
    std::shared_ptr<storage::memory_storage> log;
    std::unique_ptr<storage::memory_env> files;
  };
  std::vector<disk> disks;
  std::vector<caf::actor> old_servers;
  std::vector<std::shared_ptr<storyteller>> machines;
  core::membership genesis;
  bool automatic = true, on_disk = false, has_sole_voter = false;
  machine_version sessions_since, served_from;
  std::set<log_index> skipped;
};

TEST_F(versions_test, old_entries_replay_under_their_rules_and_each_migration_runs_once) {
  start_all({1}, {0, 0});
  write("a");
  restart({{0, 2}});
  EXPECT_EQ(write("b"), "a0 >1 >2 b2 ");
  restart({{0, 2}});
  EXPECT_EQ(write("c"), "a0 >1 >2 b2 c2 ");
  ASSERT_EQ(order(snapshot_now{node_id(1)}).code, raft_errc::none);
  restart({{2, 3}});
  EXPECT_EQ(write("d"), "a0 >1 >2 b2 c2 >3 d3 ");
}

TEST_F(versions_test, an_entry_that_kills_the_machine_is_skipped_until_a_snapshot_has_it) {
  start_all({1}, {0, 0});
  const auto before = got(leader()->write("a")).index;
  write("poison");
  EXPECT_EQ(nodes_[0].metrics().failure, raft_errc::machine_failed);
  skipped = {before.next()};
  restart({{0, 0}});
  EXPECT_EQ(write("b"), "a0 b0 ");
  skipped.clear();
  restart({{0, 0}});
  EXPECT_EQ(write("c"), "a0 b0 c0 ");
}

TEST_F(versions_test, a_machine_on_disk_learns_its_version_again_and_does_not_migrate_again) {
  on_disk = true;
  start_all({1}, {0, 0});
  write("a");
  restart({{0, 1}});
  restart({{0, 1}});
  EXPECT_EQ(write("b"), "a0 >1 b1 ");
  restart({{0, 0}});
  EXPECT_NE(nodes_[0].metrics().machine.halted, "");
  restart({{1, 1}});
  EXPECT_EQ(write("c"), "a0 >1 b1 c1 ");
}

TEST_F(versions_test, a_state_on_disk_is_not_taken_for_one_of_a_later_version) {
  on_disk = true;
  start_all({1, 2, 3}, {0, 0});
  write("a");
  await_leader();
  const auto before_switch = std::make_shared<storyteller>(*machines[2]);
  restart({{0, 1}, {0, 1}, {0, 1}});
  machines[2] = before_switch;
  restart({{0, 1}, {0, 1}, {1, 1}});
  EXPECT_NE(nodes_[2].metrics().machine.halted.find("requires machine version 0"),
            std::string::npos);
  ASSERT_EQ(order(rebuild{node_id(3)}).code, raft_errc::none);
  EXPECT_TRUE(run_until([&] { return nodes_[2].metrics().machine.halted.empty(); }, 10s));
  EXPECT_EQ(machines[2]->story, "a0 >1 ");
}

TEST_F(versions_test, a_replay_computes_no_digest_for_each_old_check) {
  start_all({1, 2, 3}, {0, 0});
  run_until([] { return false; }, 20min);
  EXPECT_GE(machines[0]->digests, 19);
  restart({{}, {}, {}});
  EXPECT_LE(machines[0]->digests, 1);
}

TEST_F(versions_test, a_digest_and_a_snapshot_are_shown_while_the_machine_copies_its_state) {
  start_all({1}, {0, 0});
  write("a");
  metrics shown;
  machines[0]->on_copy = [&] { shown = nodes_[0].metrics(); };
  const auto at = order(check_states{}).at.index;
  run();
  EXPECT_EQ(shown.machine.check.at, at);
  EXPECT_TRUE(shown.machine.check.pending);
  ASSERT_EQ(order(snapshot_now{node_id(1)}).code, raft_errc::none);
  EXPECT_TRUE(shown.making);
  EXPECT_FALSE(nodes_[0].metrics().making);
}

TEST_F(versions_test, a_new_cluster_without_the_first_rules_serves_without_a_founder) {
  automatic = false;
  create({1, 2, 3}, {2, 3});
  run_until([&] { return std::ranges::all_of(nodes_, &raft::is_initialized); });
  nodes_[2].stop();
  await_leader();
  EXPECT_EQ(write("a"), "a2 ");
}

TEST_F(versions_test, an_old_log_gets_the_versions_that_are_served_although_a_member_is_down) {
  automatic = false;
  start_all({1, 2, 3}, {});
  write("a");
  stop_with_old_log();
  served_from = machine_version(1);
  for (const uint64_t id : {1, 2}) nodes_[id - 1] = open(id, {0, 2});
  await_leader();
  EXPECT_EQ(leader()->metrics().members.version(), cluster_version::oldest_peer);
  EXPECT_EQ(leader()->metrics().machine.version, served_from);
  EXPECT_TRUE(got(leader()->write("b")).ok());
}

TEST_F(versions_test, a_sole_voter_switches_to_the_served_version_although_its_learner_is_down) {
  has_sole_voter = true;
  start_all({1, 2}, {});
  write("a");
  stop_with_old_log();
  served_from = machine_version(1);
  nodes_[0] = open(1, {0, 2});
  await_leader();
  EXPECT_EQ(write("b"), "a0 >1 b1 ");
}

TEST_F(versions_test, a_node_among_members_that_are_too_old_exits_with_the_upgrade_step) {
  start_all({1, 2, 3}, {});
  stop_with_old_log();
  const auto end_of_log = disks[0].log->tail().last;
  for (const uint64_t id : {2, 3}) start_old_release(id);
  nodes_[0] = open(1, {});
  ASSERT_TRUE(run_until([&] { return nodes_[0].metrics().life == node_life::failed; }));
  EXPECT_TRUE(nodes_[0].metrics().failure_text.contains("Upgrade to each release in turn"));
  EXPECT_EQ(nodes_[0].metrics().totals.candidacies, 0U);
  EXPECT_EQ(disks[0].log->tail().last, end_of_log);
}

TEST_F(versions_test, a_minority_that_is_too_old_does_not_stop_the_others) {
  start_all({1, 2, 3}, {});
  stop_with_old_log();
  start_old_release(3);
  for (const uint64_t id : {1, 2}) nodes_[id - 1] = open(id, {});
  await_leader();
  EXPECT_TRUE(got(leader()->write("a")).ok());
}

TEST_F(versions_test, the_cluster_version_of_an_older_log_waits_for_an_order_if_members_want_one) {
  automatic = false;
  start_all({1, 2, 3}, {});
  const auto all_have = [&](cluster_version v) {
    return std::ranges::all_of(nodes_, [v](auto& n) { return n.metrics().members.version() == v; });
  };
  EXPECT_TRUE(all_have(cluster_version::newest)) << "a new cluster needs no order";
  stop_with_old_log();
  restart({{}, {}, {}});
  EXPECT_TRUE(all_have(cluster_version::oldest_peer));
  ASSERT_EQ(order(switch_version{}).code, raft_errc::none);
  EXPECT_TRUE(run_until([&] { return all_have(cluster_version::newest); }, 1s));
}

TEST_F(versions_test, a_new_cluster_begins_with_the_newest_version_even_without_the_first_ones) {
  automatic = false;
  start_all({1, 2, 3}, {2, 3});
  EXPECT_EQ(write("a"), ">3 a3 ");
}

TEST_F(versions_test, a_program_without_the_rules_of_old_entries_halts_and_says_why) {
  start_all({1}, {0, 0});
  const auto at = got(leader()->write("a")).index;
  restart({{1, 1}});
  EXPECT_EQ(nodes_[0].metrics().machine.halted,
            "entry " + std::to_string(at.value) +
                " requires machine version 0; this program supports version 1");
  EXPECT_FALSE(got(nodes_[0].write("b")).ok());
  EXPECT_EQ(got(nodes_[0].read("", read_mode::stale)).code, raft_errc::busy);
  restart({{0, 1}});
  EXPECT_EQ(write("c"), "a0 >1 c1 ");
}

TEST_F(versions_test, a_node_that_lacks_the_version_does_not_stay_the_leader) {
  start_all({1, 2, 3}, {0, 1});
  restart({{0, 0}, {0, 0}, {0, 1}});
  EXPECT_EQ(leader()->id(), node_id(3));
  EXPECT_EQ(got(nodes_[0].write("a")).result, ">1 a1 ");
  EXPECT_EQ(machines[0]->story, "");
}

TEST_F(versions_test, sessions_begin_with_their_version) {
  sessions_since = machine_version(1);
  start_all({1}, {0, 0});
  const auto header = header_entry({.session = 1, .number = 1, .oldest = 1, .count = 1});
  frames run;
  run.add(header);
  run.add("a");
  write("x");
  ASSERT_EQ(order(snapshot_now{node_id(1)}).code, raft_errc::none);
  sessions_since = {};
  restart({{0, 0}});
  EXPECT_EQ(write("y"), "x0 y0 ") << "a program without sessions reads that snapshot";
  sessions_since = machine_version(1);
  restart({{0, 1}});
  for (int attempt = 0; attempt < 2; ++attempt) got(leader()->write_many(run));
  EXPECT_EQ(write("z"), "x0 y0 >1 a1 z1 ");
}

TEST_F(versions_test, a_replica_that_differs_halts_at_the_next_check_until_it_is_rebuilt) {
  start_all({1, 2, 3}, {0, 0});
  write("a");
  const size_t wrong = leader()->id().value - 1;
  machines[wrong]->story = "wrong ";
  ASSERT_EQ(order(snapshot_now{leader()->id()}).code, raft_errc::none);
  ASSERT_EQ(order(purge_now{leader()->id(), leader()->metrics().snapshot}).code, raft_errc::none);
  const auto diverged = [&] { return nodes_[wrong].metrics().machine.diverged; };
  EXPECT_FALSE(run_until(diverged, 50s));
  EXPECT_TRUE(run_until(diverged, 20s));
  EXPECT_EQ(got(nodes_[wrong].read("", read_mode::stale)).code, raft_errc::busy);
  restart({{}, {}, {}});
  EXPECT_TRUE(diverged());
  EXPECT_EQ(write("b"), "a0 b0 ");
  ASSERT_EQ(order(rebuild{nodes_[wrong].id()}).code, raft_errc::none);
  EXPECT_TRUE(run_until([&] { return !diverged(); }, 10s));
  EXPECT_EQ(machines[wrong]->story, "a0 b0 ");
  restart({{}, {}, {}});
  EXPECT_FALSE(run_until(diverged, 3min));
}

TEST_F(versions_test, a_replay_with_other_results_ends_the_node_before_it_answers) {
  start_all({1}, {0, 0});
  write("a");
  nodes_[0].stop();
  run();
  nodes_[0] = open(1, {0, 0});
  machines[0]->story = "edited ";
  EXPECT_NE(got(nodes_[0].read("", read_mode::stale)).code, raft_errc::none);
  run_until([] { return false; }, 6s);
  EXPECT_TRUE(nodes_[0].metrics().failure_text.starts_with("the replay of entry "));
  restart({{0, 0}});
  EXPECT_EQ(write("b"), "a0 b0 ");
}

TEST_F(versions_test, a_restart_does_not_excuse_a_machine_that_has_stored_a_replay_that_differed) {
  start_all({1}, {0, 0});
  write("a");
  for (const auto* refusal : {"the replay of", "the machine's own files"}) {
    nodes_[0].stop();
    run();
    nodes_[0] = open(1, {0, 0});
    machines[0]->story += "edited ";
    run_until([] { return false; }, 6s);
    EXPECT_TRUE(nodes_[0].metrics().failure_text.starts_with(refusal)) << refusal;
    on_disk = true;
  }
  machines[0] = nullptr;
  restart({{0, 0}});
  EXPECT_EQ(write("b"), "a0 b0 ");
}

TEST_F(versions_test, a_member_with_other_results_halts_within_seconds_and_the_others_say_why) {
  start_all({1, 2, 3}, {0, 0});
  machines[2]->story = "random ";
  write("a");
  run_until([] { return false; }, 8s);
  EXPECT_TRUE(nodes_[2].metrics().machine.diverged);
  order(check_states{});
  run_until([] { return false; }, 1s);
  EXPECT_TRUE(nodes_[0].metrics().machine.problem.ends_with("those at node 3; run `ctl check`"));
  order(rebuild{node_id(3)});
  run_until([] { return false; }, 10s);
  order(check_states{});
  run_until([] { return false; }, 1s);
  EXPECT_EQ(nodes_[0].metrics().machine.problem, "");
}

}  // namespace
}  // namespace troupe
