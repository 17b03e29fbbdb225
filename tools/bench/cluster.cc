#include "tools/bench/cluster.h"

#include <thread>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "actors/in_process.h"
#include "actors/node.h"
#include "actors/protocol/state/bytes_source.h"
#include "actors/remote.h"
#include "actors/runtime/compat/system.h"
#include "caf/actor_system.hpp"
#include "storage/memory_storage.h"
#include "storage/on_disk.h"
#include "storage/try.h"
#include "tools/bench/hosts.h"
#include "tools/bench/memory_snapshots.h"
#include "tools/flags/network_flag.h"

namespace troupe::bench {
namespace {

class counter : public machine {
 public:
  void apply(log_index, frames_view commands, frames& results) override {
    for (uint32_t i = 0; i < commands.size(); ++i) results.add({});
    applied_ += commands.size();
  }
  void query(std::string_view, frames& results) override { results.add(std::to_string(applied_)); }

  std::unique_ptr<snapshot_source> begin_snapshot() override {
    return std::make_unique<bytes_source>(std::to_string(applied_));
  }
  absl::Status restore(snapshot_source& from) override {
    TROUPE_TRY_LET(const auto text, read_to_end(from));
    uint64_t count = 0;
    if (!absl::SimpleAtoi(text, &count)) return absl::DataLossError("the snapshot is no number");
    applied_ = count;
    return absl::OkStatus();
  }

 private:
  uint64_t applied_ = 0;
};

class real_cluster final : public cluster {
 public:
  explicit real_cluster(const cluster_options& options) : options_(options) {}
  ~real_cluster() override {
    for (auto& n : nodes_) n.stop();  // so that none hands over
    for (auto& n : nodes_) n.shutdown();
  }

  std::vector<raft> leaders() override { return {nodes_[leader_]}; }
  std::vector<replicated<put_counter>> actors() override { return {actors_.at(leader_)}; }

  absl::Status run() {
    for (size_t i = 0; i < options_.members; ++i)
      if (auto s = add(node_id(i + 1)); !s.ok()) return s;
    const auto members = core::membership::of_majority(addresses_);
    // All at once, since a node refuses the call between its first vote and its first entry.
    std::vector<std::future<raft_errc>> results;
    results.reserve(nodes_.size());
    for (auto& n : nodes_) results.push_back(n.initialize(members));
    for (auto& result : results)
      if (result.get() != raft_errc::none)
        return absl::FailedPreconditionError("cannot initialise: does --dir hold another cluster?");
    return await_leader();
  }

 private:
  absl::Status open_storage(node_options& o) const {
    o.storage_blocks = !options_.disk_dir.empty();
    const auto dir = absl::StrCat(options_.disk_dir, "/node-", o.id.value);
    if (o.storage_blocks) {
      TROUPE_TRY_LET(o.storage, storage::open_on_disk(dir, o.id));
      TROUPE_TRY_LET(o.snapshots, storage::open_snapshots(dir));
    } else {
      o.storage = std::make_shared<storage::memory_storage>();
      TROUPE_TRY_LET(o.snapshots, snapshots_in_memory());
    }
    return absl::OkStatus();
  }

  absl::StatusOr<raft> start(caf::actor_system& system, node_options o) {
    if (!options_.typed) return start_node(system, std::move(o));
    const auto actor = spawn_replicated_on<put_counter>(system, std::move(o));
    if (!actor.ok()) return actor.status();
    return node_of(actors_.emplace_back(*actor)).value();
  }

  absl::Status add(node_id id) {
    if (worlds_.empty() || options_.tcp) worlds_.push_back(std::make_unique<world>(options_));
    auto& system = worlds_.back()->system;
    node_options o;
    o.id = id;
    o.compaction = options_.compaction;
    o.timing = options_.timing;
    TROUPE_TRY(open_storage(o));
    o.machine = make_counter();
    o.resolve = options_.tcp ? remote_resolver(system, o.timing, {}, {}, options_.network)
                             : in_process_network::resolver_of(network_);
    auto node = start(system, std::move(o));
    if (!node.ok()) return node.status();
    nodes_.push_back(*std::move(node));
    network_->add(nodes_.back());
    addresses_[id] = "in-process";
    if (!options_.tcp) return absl::OkStatus();
    auto port = publish(nodes_.back(), system, {"127.0.0.1", 0}, {}, options_.network);
    if (port.ok()) addresses_[id] = absl::StrCat("127.0.0.1:", *port);
    return port.status();
  }

  absl::Status await_leader() {
    for (int tries = 0; tries < 1000; ++tries) {
      for (leader_ = 0; leader_ < nodes_.size(); ++leader_) {
        const auto s = nodes_[leader_].status().get();
        if (s.ok() && s.value.role == "leader" && s.value.applied) return absl::OkStatus();
      }
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    return absl::DeadlineExceededError("no leader within 10 s");
  }

  cluster_options options_;
  std::vector<std::unique_ptr<world>> worlds_;
  std::shared_ptr<in_process_network> network_ = std::make_shared<in_process_network>();
  std::map<node_id, std::string> addresses_;
  std::vector<raft> nodes_;
  std::vector<replicated<put_counter>> actors_;
  size_t leader_ = 0;
};

}  // namespace

std::shared_ptr<machine> make_counter() { return std::make_shared<counter>(); }

world::config_of::config_of(const cluster_options& o) {
  o.tcp ? prepare_remote(*this, {}) : prepare(*this);
  if (o.tuned) tune(*this);
  if (o.tuned) tools::chosen_network{o.network}.configure(*this);
  if (o.threads != 0) set(compat::setting("scheduler.max-threads"), o.threads);
}

absl::StatusOr<std::unique_ptr<cluster>> cluster::start(const cluster_options& options) {
  if (options.group_count != 0) return start_hosts(options);
  auto c = std::make_unique<real_cluster>(options);
  if (auto s = c->run(); !s.ok()) return s;
  return c;
}

}  // namespace troupe::bench
