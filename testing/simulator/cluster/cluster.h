// The sites of a simulated cluster (site.h), the links between them, and their Raft groups.
//
// Plain nodes are one group, the main one. Hosts have further groups beside it, or only those.
// Functions that take a node's id and no group are about the main group.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "actors/core/acceptor.h"
#include "actors/core/leadership.h"
#include "storage/durable/durable_storage.h"
#include "testing/simulator/cluster/scheduler.h"
#include "testing/simulator/cluster/site.h"

namespace troupe::sim {

class host_site;
struct extent;
struct misdirected_write;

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
  byte_count log_cache = KiB(64);                                   // of plain nodes
  core::compaction compaction{0, byte_count(0), 0, byte_count(0)};  // no snapshot by itself
  size_t state_size = 0;          // the least size of each snapshot, in bytes
  size_t padding = 100'000;       // of some snapshots, see ledger
  bool machines_on_disk = false;  // machines keep their state over restarts
  uint64_t remind_after_ms = 0;   // of the machines, see ledger
  std::map<node_id, int64_t> clock_errors_ms;
  std::function<std::shared_ptr<machine>(node_id)> guest;  // of each machine, see ledger
  duration check_interval{0};                              // as in node_config

  bool hosts = false;  // the sites run hosts of groups; the rest is only for them
  byte_count journal = KiB(64);
  host_budgets budgets = {};
  bool balance_leaders = false;
  // Unless this is empty, the hosts manage themselves. Only `first_hosts` are then in `cluster`.
  std::map<node_id, std::string> zones;
  static constexpr size_t first_hosts = 3;

  bool is_managed() const { return !zones.empty(); }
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
  // The sites are down at first. `observer` and `truth` are those of the main group.
  cluster(scheduler& s, network& net, judge& observer, oracle& truth, dice& chance,
          cluster_options options);
  // Hosts without a main group.
  cluster(scheduler& s, network& net, dice& chance, cluster_options options);
  ~cluster();
  cluster(const cluster&) = delete;
  cluster& operator=(const cluster&) = delete;

  const cluster_options& options() const { return options_; }
  dice& chance() { return chance_; }
  scheduler& steps() { return scheduler_; }
  caf::actor_system& system() { return scheduler_.system(); }
  network& net() { return net_; }
  instant now() { return scheduler_.now(); }

  // -- running --

  // One step of the scheduler. Reports what has changed to the judges.
  void step(instant limit);
  // The actors that were spawned since the last call belong to this site; 0: to none.
  void assign_new_actors(node_id owner);
  // From now on, the handlers that a leader evaluates may call scheduler::spend().
  void let_evaluations_take_time();
  // For such a handler: the site that runs it, or 0 if its process has ended.
  node_id running_site() const;
  // The actor is killed at the end.
  void keep(const caf::actor& client) { clients_.push_back(client); }
  // The disk outlives all actors.
  void keep_disk(std::shared_ptr<storage::memory_env> files) { disks_.push_back(std::move(files)); }
  // Stops a process that is on no site, before the actors end.
  std::function<void()> before_end = [] {};
  // The first violation in any group; empty while there is none.
  const std::string& failure() const { return has_main() ? main().rules.failure() : failure_; }
  void complain(const std::string& what);
  void check(const group& g);

  // -- sites --

  bool has(node_id id) const { return sites_.contains(id); }
  site& at(node_id id) const { return *sites_.at(id); }
  host_site& host_at(node_id id) const;
  std::vector<node_id> ids() const;
  std::vector<node_id> up() const;
  std::vector<node_id> down() const;
  bool is_up(node_id id) const { return at(id).is_up(); }
  bool lost_disk(node_id id) const { return at(id).disks() > 1; }

  // The faults of site.h, for short.
  void start(node_id id) { at(id).start(); }
  void kill(node_id id) { at(id).kill(); }
  void cut_power(node_id id) { at(id).cut_power(); }
  void cut_power_soon(node_id id) { at(id).cut_power_soon(); }
  void wipe(node_id id) { at(id).wipe(); }
  void freeze(node_id id, bool frozen) { at(id).freeze(frozen); }
  void hang_machine(node_id id, bool hangs) { at(id).hang_machine(hangs); }
  void break_disk(node_id id, double p) { at(id).break_disk(p); }
  void stall_disk(node_id id, bool stalled) { at(id).stall_disk(stalled); }
  void slow_disk(node_id id, duration least, duration most) { at(id).slow_disk(least, most); }
  void limit_disk(node_id id, byte_count size) { at(id).limit_disk(size); }
  void fill_disk(node_id id) { at(id).fill_disk(); }
  void give_room(node_id id) { at(id).give_room(); }
  std::shared_ptr<storage::memory_env> copy_disk(node_id id) { return at(id).copy_disk(); }

  // -- corruption --

  // The power fails, and a durable byte of the log becomes corrupt. False when nothing was durable
  // yet.
  bool rot(node_id id);
  // The same for a byte of the batch with this entry, or of the oldest segment's header.
  bool rot_entry(node_id id, log_index entry) { return rot_entry(id, entry, main()); }
  bool rot_entry(node_id id, log_index entry, const group& g);
  bool rot_header(node_id id);
  // The same for a byte of the newest snapshot, or for the whole snapshot. False when there is
  // none.
  bool rot_snapshot(node_id id) { return rot_snapshot(id, main()); }
  bool rot_snapshot(node_id id, const group& g);
  bool lose_snapshot(node_id id);
  // The same for a byte of the newest snapshot, while the node runs on.
  bool rot_snapshot_of_running(node_id id);
  // A block of the newest snapshot cannot be read any more, whether the node runs or not.
  bool spoil_snapshot_block(node_id id, const group& g);
  // The power fails. Returns the places of the replica that a write can miss or hit (rot.h).
  std::vector<extent> extents_after_power_cut(node_id id, const group& g);
  // A sector of the log or the vote cannot be read any more. `all` are those places.
  void spoil_log_block(node_id id, const group& g, const extent& sector,
                       const std::vector<extent>& all,
                       storage::sector_fault kind = storage::sector_fault::lasting);
  // `all` are those places.
  void misdirect(node_id id, const group& g, const misdirected_write& write,
                 const std::vector<extent>& all);

  // -- clocks --

  // Clocks run at the right rate from the next start of each node on.
  void set_clocks_right() { options_.slowest = options_.fastest = 1; }
  // The system's clock of a running node is set, or its machine has been suspended for so long.
  void set_clock(node_id id, std::chrono::milliseconds by) { at(id).clock_jumps().set += by; }
  void resume(node_id id, std::chrono::milliseconds after) {
    at(id).clock_jumps().suspended += after;
  }
  // From its next start on, the node's clock is wrong by so much.
  void set_clock_error(node_id id, int64_t ms) { options_.clock_errors_ms[id] = ms; }

  // -- addresses and links --

  std::string address(node_id id) const { return net_.address(id); }
  // The node, which is down, will start at another address.
  void move(node_id id) { net_.move(id); }
  // Whether the other members find this one at the address that the membership has.
  bool finds(const core::membership& m, node_id id) const {
    return m.contains(id) && !net_.deserted(m.nodes().at(id).address);
  }
  // What a site's resolver gives. An invented address leads to the node that it is given for.
  peer_actor dial(const endpoint& from, node_id to, const std::string& address);
  // A new link to the main group's replica.
  peer_actor link(const endpoint& from, node_id to, const std::string& address = {});
  // The way of all clients to a group's replica on a host.
  peer_actor door(const group& g, node_id to);

  // -- groups --

  bool has_main() const { return !groups_.empty() && groups_.front().is_main(); }
  group& main() { return groups_.front(); }
  const group& main() const { return groups_.front(); }
  // What the node is told of the first members; may be empty.
  core::membership genesis_of(node_id id) const;
  storage::durable_options storage_options(node_id id) const;
  // Only makes its judge: replicas start on an order.
  group& add_group(const std::string& name, const std::set<node_id>& founders);
  group& find(const std::string& name, uint64_t generation);
  group_list& groups() { return groups_; }
  const group_list& groups() const { return groups_; }
  // For the network; null when the site has no replica.
  judge* judge_of(node_id id, group_id group);
  // Whether the further groups would survive the loss of a site (losses.h).
  std::function<bool(node_id)> others_can_lose = [](node_id) { return true; };

  // Null unless it runs.
  replica* replica_of(const group& g, node_id on) const;
  // The newest one; 0 if there is none.
  node_id leader_of(const group& g) const;
  // Empty when the group has a leader, and all members have its whole log applied and sleep.
  std::string why_restless(const group& g) const;

  // The nodes with a leader actor right now, the oldest first.
  std::vector<node_id> leading() const;
  const ledger& machine_of(node_id id) const { return at(id).machine(); }
  // Empty while the node is down or starts.
  core::membership members_at(node_id id) const;
  // Null while the node does not lead.
  const core::leadership* leadership_of(node_id id) const;
  leader_actor leader_of(node_id id) const;
  // These nodes must run.
  const core::acceptor& voter_of(node_id id) const;
  const raft& handle_of(node_id id) const { return at(id).last_replica(main().id)->handle(); }

 private:
  peer_actor open_link(const endpoint& from, node_id to, const std::string& address);
  std::string log_dir(node_id id, const group& g) const { return at(id).dir_of(g) + "/log"; }
  std::string snapshot_dir(node_id id, const group& g) const;
  const server* server_of(node_id id) const;
  void check_lease_reads(node_id ran);

  scheduler& scheduler_;
  network& net_;
  dice& chance_;
  cluster_options options_;
  const bool trusts_leases_ = options_.fastest / options_.slowest <= options_.limits.clock_drift;
  size_t checked_commits_ = 0;
  std::string failure_;  // without a main group
  group_list groups_;
  std::map<node_id, std::unique_ptr<site>> sites_;
  std::vector<node_id> owners_;  // by actor id
  std::set<caf::actor_id> new_links_;
  std::vector<peer_actor> links_;
  std::map<node_id, peer_actor> doors_;
  std::vector<caf::actor> clients_;
  std::vector<std::shared_ptr<storage::memory_env>> disks_;
};

}  // namespace troupe::sim
