// The nodes of a simulated cluster: the real actors on the real storage engine, over files in
// memory that can lose their power. The cluster starts, kills and restarts nodes, and reports their
// decisions to the judge.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "actors/core/acceptor.h"
#include "actors/core/leadership.h"
#include "actors/node.h"
#include "storage/durable/durable_storage.h"
#include "storage/env/memory_env.h"
#include "testing/ledger.h"
#include "testing/network.h"
#include "testing/oracle.h"
#include "testing/scheduler.h"
#include "testing/watched_storage.h"

namespace troupe {
class server;
}

namespace troupe::sim {

struct cluster_options {
  size_t nodes = 3;
  size_t voters = 0;    // in the first membership; 0: all nodes
  core::quorum quorum;  // of the first membership; empty: a majority
  // The rate of each process's clock is drawn between these.
  double slowest = 1, fastest = 1;
  core::vote_mode mode = core::vote_mode::advanced;
  core::timing timing;
  bool leader_restore = true;
  leader_limits limits;
  bool genesis = true;  // every node gets the first membership; else one must be initialised
  // A node that lost its disk gets it again. Several such nodes could bootstrap the cluster twice.
  bool genesis_again = true;
  byte_count segment_size = KiB(16);
  core::compaction compaction{0, byte_count(0), 0, byte_count(0)};  // no snapshot by itself
  size_t state_size = 0;          // the least size of each snapshot, in bytes
  size_t padding = 100'000;       // of some snapshots, see ledger
  bool machines_on_disk = false;  // machines keep their state over restarts
  uint64_t remind_after_ms = 0;   // of the machines, see ledger
  std::map<node_id, int64_t> clock_errors_ms;
  std::function<std::shared_ptr<machine>(node_id)> guest;  // of each machine, see ledger
  duration check_interval{0};                              // as in node_config
};

// The time in a simulation, which a right clock shows.
log_time true_time(instant now);

// `t` as a clock with this rate measures it: a node with a fast clock acts like one with shorter
// times.
core::timing on_clock(const core::timing& t, double rate);
core::membership members_of(size_t nodes);
core::membership first_members(const cluster_options& o);

class cluster {
 public:
  cluster(scheduler& s, network& net, judge& observer, oracle& truth, dice& chance,
          cluster_options options);
  ~cluster();

  const cluster_options& options() const { return options_; }
  // Clocks run at the right rate from the next start of each node on.
  void set_clocks_right() { options_.slowest = options_.fastest = 1; }
  std::vector<node_id> ids() const;
  std::vector<node_id> up() const;
  std::vector<node_id> down() const;
  bool lost_disk(node_id id) const { return nodes_.at(id).disks > 1; }
  bool is_up(node_id id) const { return nodes_.at(id).handle.has_value(); }

  // No effect while actors of a killed process still hold the files, or while an impostor has the
  // node's address: try again then.
  void start(node_id id);
  // The process ends; its files keep everything that was written.
  void kill(node_id id);
  // The power fails: unsynced writes survive by chance.
  void cut_power(node_id id);
  // The power will fail within one of the next few calls to the file system.
  void cut_power_soon(node_id id);
  // The process ends and its disk is lost for good: the node starts again with an empty one.
  void wipe(node_id id);
  // The power fails, and a durable byte of the log becomes corrupt. False when nothing was durable
  // yet.
  bool rot(node_id id);
  // The same for a byte of the batch with this entry, or of the oldest segment's header.
  bool rot_entry(node_id id, log_index entry);
  bool rot_header(node_id id);
  // The same for a byte of the newest snapshot, or for the whole snapshot. False when there is
  // none.
  bool rot_snapshot(node_id id);
  bool lose_snapshot(node_id id);
  // The same for a byte of the newest snapshot, while the node runs on.
  bool rot_snapshot_of_running(node_id id);
  // From now on each writing call fails with probability `p`.
  void break_disk(node_id id, double p);
  // The disk stops answering, or answers again, at the latest when the process has ended.
  void stall_disk(node_id id, bool stalled);
  // Whenever the log must become durable, the disk takes a time between these. Other calls cost
  // nothing.
  void slow_disk(node_id id, duration least, duration most);
  // The user's code does not return from now on, or does again.
  void hang_machine(node_id id, bool hangs);
  // The process is stopped, or continues.
  void freeze(node_id id, bool frozen);
  // From now on the disk has this size, also when it is replaced.
  void limit_disk(node_id id, byte_count size);
  // Other files leave only a little free space, or are gone again.
  void fill_disk(node_id id);
  void give_room(node_id id);
  // The system's clock of a running node is set, or its machine has been suspended for so long.
  void set_clock(node_id id, std::chrono::milliseconds by) { nodes_.at(id).jumps->set += by; }
  void resume(node_id id, std::chrono::milliseconds after) {
    nodes_.at(id).jumps->suspended += after;
  }
  // From its next start on, the node's clock is wrong by so much.
  void set_clock_error(node_id id, int64_t ms) { options_.clock_errors_ms[id] = ms; }
  // The node, which is down, will start at another address.
  void move(node_id id) { net_.move(id); }

  // -- for impostors --
  // What a snapshot of the node's volume holds now.
  std::shared_ptr<storage::memory_env> copy_disk(node_id id);
  storage::durable_options storage_options(node_id id) const;
  // All options but storage, machine and first membership, for a process at `at`.
  node_options process_options(node_id id, const endpoint& at);
  caf::actor_system& system() { return scheduler_.system(); }
  network& net() { return net_; }

  // Call it after every step with the actor that ran: reports what changed to the judge.
  void observe(caf::actor_id ran);

  // The nodes with a leader actor right now.
  std::vector<node_id> leading() const;
  const ledger& machine_of(node_id id) const { return *nodes_.at(id).machine; }
  // These nodes must be up. The membership is empty while the node starts.
  const core::acceptor& voter_of(node_id id) const;
  core::membership members_at(node_id id) const;
  // Null while the node does not lead.
  const core::leadership* leadership_of(node_id id) const;
  leader_actor leader_of(node_id id) const;  // the same
  const raft& handle_of(node_id id) const { return *nodes_.at(id).handle; }
  peer_actor link(const endpoint& from, node_id to, const std::string& address = {});
  // Whether the other members find this one at the address that the membership has.
  bool finds(const core::membership& m, node_id id) const {
    return m.contains(id) && !net_.deserted(m.nodes().at(id).address);
  }
  std::string address(node_id id) const { return net_.address(id); }

 private:
  struct seen_leader {
    leader_actor actor;
    vote elected;
    batches log;               // at its election
    core::membership members;  // the effective ones before its last step
    log_index committed;
  };
  struct node {
    std::unique_ptr<storage::memory_env> files = std::make_unique<storage::memory_env>();
    uint64_t incarnation = 0;
    std::shared_ptr<wall_clock::jumps> jumps = std::make_shared<wall_clock::jumps>();
    uint64_t disks = 1;  // how many it has had
    byte_count disk_size = no_bound;
    std::optional<std::pair<duration, duration>> slow;  // the disk, see slow_disk
    caf::actor_id slow_store = 0;                       // the log store that knows it
    caf::actor_id stalled_store = 0;
    bool machine_hangs = false;
    std::shared_ptr<watched_storage> storage;
    std::weak_ptr<watched_storage> storage_in_use;
    std::shared_ptr<storage::snapshot_store> snapshots;
    std::weak_ptr<storage::snapshot_store> snapshots_in_use;
    std::shared_ptr<ledger> machine;
    ledger::state left;          // the state of a machine that keeps it
    std::optional<raft> handle;  // while it is up
    server_actor server;
    log_index committed;  // as a follower
    log_index known;      // the greater one of that and the commits of its leaderships
    std::map<caf::actor_id, seen_leader> leaders;
    caf::actor_id newest_leader = 0;
    std::optional<seen_leader> ended;  // the last one that ended by itself
  };

  peer_actor dial(const endpoint& from, node_id to, const std::string& address);
  bool open_storage(node_id id, node& n);
  absl::Status try_open_storage(node_id id, node& n);
  node_options options_for(node_id id, node& n);
  void slow_down(node& n, const log_store_actor& store);
  void end(node_id id, node& n);
  void end_without_power();
  void note_rot(node_id id, log_index entry);
  void observe_server(node_id id, node& n);
  void observe_election(node_id id, node& n, const server& s);
  void observe_leader(node_id id, node& n, seen_leader& l);
  void note_last_words(node_id of, log_index upto);
  void on_applied(node_id id, log_index index, uint64_t command, const entry& e);

  scheduler& scheduler_;
  network& net_;
  judge& observer_;
  oracle& truth_;
  dice& chance_;
  cluster_options options_;
  std::vector<std::unique_ptr<storage::memory_env>> lost_disks_;
  std::map<node_id, node> nodes_;
  std::vector<peer_actor> links_;
  std::map<caf::actor_id, node_id> servers_;
  std::map<caf::actor_id, node_id> leaders_;
};

}  // namespace troupe::sim
