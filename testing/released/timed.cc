// What release 0.2.0 added: a machine that is told the time, TLS between nodes, disk usage, and
// more functions of a storage. The headers are included where that release has them.
//
//   timed DIR CERTIFICATES PORT     PORT and the next one must be free
#include <atomic>
#include <iostream>

#include "actors/board/observed.h"
#include "actors/board/until.h"
#include "actors/board/wall_clock.h"
#include "actors/messages/disk_use.h"
#include "actors/messages/interfaces.h"
#include "actors/network/dialer.h"
#include "actors/network/encryption.h"
#include "actors/network/tls/tls.h"
#include "actors/node.h"
#include "actors/remote.h"
#include "actors/server/peer_table.h"
#include "caf/actor_system.hpp"
#include "storage/env/posix_env.h"
#include "storage/log_storage.h"
#include "storage/on_disk.h"
#include "storage/on_rocksdb.h"
#include "storage/rocksdb/on_rocksdb.h"
#include "storage/snapshots/snapshot_store.h"

using namespace troupe;
using namespace std::chrono_literals;

void require(bool holds, const char* what) {
  if (!holds) std::cerr << "not so: " << what << std::endl, std::_Exit(1);
}

template <class T>
T or_exit(absl::StatusOr<T> made) {
  require(made.ok(), made.status().ToString().c_str());
  return *std::move(made);
}

// Each command answers the time, and sets an alarm that rings 50 ms later.
class alarm_clock final : public machine {
 public:
  void apply(log_index, frames_view commands, frames& results) override {
    for (size_t i = 0; i < commands.size(); ++i) results.add(std::to_string(now_.value));
    if (now_) alarm_ = now_ + 50;
  }
  void query(std::string_view, frames& results) override {
    results.add(std::to_string(clock_.value));
  }
  void set_time(log_time now) override {
    now_ = now;
    if (alarm_ && now >= alarm_) alarm_ = {}, rang = true;
  }
  log_time due() const override { return alarm_; }
  void set_clock(log_time now) override { clock_ = now; }

  std::atomic<bool> rang = false;

 private:
  log_time now_, alarm_, clock_;
};

// A storage of the program's own, with every function of the interface.
class counting_storage final : public storage::log_storage {
 public:
  using batches = absl::StatusOr<std::vector<batch_ptr>>;

  explicit counting_storage(std::shared_ptr<log_storage> inner) : in_(std::move(inner)) {}

  uint64_t incarnation() const override { return in_->incarnation(); }
  vote saved_vote() const override { return in_->saved_vote(); }
  bool joined() const override { return in_->joined(); }
  log_tail tail() const override { return in_->tail(); }
  log_tail purged() const override { return in_->purged(); }
  uint64_t first() const override { return in_->first(); }
  void came_behind(uint64_t first) override { in_->came_behind(first); }
  std::vector<leader_run> runs() const override { return in_->runs(); }
  std::optional<storage::lost_entries> lost() const override { return in_->lost(); }
  absl::StatusOr<std::optional<storage::missing_batches>> restore() override {
    return in_->restore();
  }
  absl::Status keep_aside(std::span<const batch_ptr> b) override { return in_->keep_aside(b); }
  absl::Status save_vote(const vote& v) override { return in_->save_vote(v); }
  absl::Status append(std::span<const batch_ptr> b) override { return ++appends, in_->append(b); }
  absl::Status sync() override { return in_->sync(); }
  absl::Status truncate_after(log_index last) override { return in_->truncate_after(last); }
  absl::Status purge(log_index last) override { return in_->purge(last); }
  log_index purge_within(byte_count most, log_index last) const override {
    return in_->purge_within(most, last);
  }
  absl::Status reset(const log_tail& to) override { return in_->reset(to); }
  absl::StatusOr<bool> scrub(byte_count most) override { return in_->scrub(most); }
  bool has_room() const override { return in_->has_room(); }
  absl::Status make_room() override { return in_->make_room(); }
  absl::Status lend_room() override { return in_->lend_room(); }
  byte_count free_space() const override { return in_->free_space(); }
  batches read(log_index from, byte_count most) override { return in_->read(from, most); }
  batches find(const storage::missing_batches& wanted, byte_count most) override {
    return in_->find(wanted, most);
  }
  batches memberships(log_index from) override { return in_->memberships(from); }

  std::atomic<int> appends = 0;

 private:
  std::shared_ptr<log_storage> in_;
};

constexpr log_time start_time{1'000'000};

bool is_soon_after_start(const std::string& time) {
  return std::stoull(time) >= start_time.value && std::stoull(time) < start_time.value + 600'000;
}

raft start(caf::actor_system& system, node_options o, const security& how) {
  o.clock = wall_clock(start_time, std::chrono::steady_clock::now());
  o.resolve = remote_resolver(system, o.timing, o.id, how);
  const endpoint at = *parse_endpoint(o.address);
  raft node = or_exit(start_node(system, std::move(o)));
  require(or_exit(publish(node, system, at, how)) == at.port, "publish");
  return node;
}

bool reaches(const raft& node, condition wanted) {
  return node.wait(std::move(wanted), 60s).get() == waited::ok;
}

int main(int argc, char** argv) {
  require(argc == 4, "timed DIR CERTIFICATES PORT");
  const std::string dir = argv[1], pem = argv[2];
  const int port = std::atoi(argv[3]);
  const tls_files files{pem + "/node.crt", pem + "/node.key", pem + "/authority.crt"};
  const security how{.tls = or_exit(tls_settings::load(files)), .name = "", .plain_too = false};
  caf::actor_system_config config;
  prepare_remote(config, core::timing{});
  caf::actor_system system(config);

  node_options one, two;
  one.id = node_id(1), two.id = node_id(2);
  one.address = "127.0.0.1:" + std::to_string(port);
  two.address = "127.0.0.1:" + std::to_string(port + 1);
  one.data_dir = dir + "/one";
  one.storage = or_exit(
      storage::open_on_shared_disk(one.data_dir, one.id, storage::sync_mode::never, MiB(1)));
  const auto counted =
      std::make_shared<counting_storage>(or_exit(storage::open_on_rocksdb(dir + "/two", two.id)));
  two.storage = counted;
  const auto alarm = std::make_shared<alarm_clock>();
  one.machine = std::make_shared<alarm_clock>(), two.machine = alarm;
  one.genesis = core::membership::of_majority({{one.id, one.address}});
  raft leader = start(system, one, how), learner = start(system, two, how);
  require(reaches(leader, until::role(node_role::leader)), "it leads");
  require(leader.write("").get().ok(), "write");

  change_members c;
  c.changes.push_back(
      {core::member_change::kind::add_nodes, {{two.id, core::member{two.address, 0, 0}}}, {}});
  require(leader.order(c, 60s, 60s).get().code == raft_errc::none, "a learner is added");
  require(reaches(leader, until::caught_up(two.id, 0)), "it catches up over TLS");
  const result<status> s = leader.status_of(two.id, 60s).get();
  require(s.ok() && s.value.role == "learner" && counted->appends > 0, "status_of");

  // The log has no time until the leader knows that the learner can read it.
  reply timed;
  while ((timed = leader.write("").get()).result == "0") continue;
  require(timed.ok() && is_soon_after_start(timed.result), "set_time");
  require(is_soon_after_start(leader.read("").get().result), "set_clock");
  require(
      reaches(learner, [&](const metrics& m) { return m.applied > timed.index && alarm->rang; }),
      "due");
  require(reaches(leader, [](const metrics& m) { return static_cast<bool>(m.disk.log); }), "disk");
  const disk_use used = leader.board()->get().disk;
  require(!used.full && !text_of(used).empty(), "disk_use");
  require(learner.shutdown() && leader.shutdown(), "shutdown");
}
