// One machine of a simulated cluster: a disk in memory that can lose its power, and a process on
// it. The process is a plain node (node_site.h) or a host of groups (host_site.h). All faults are
// defined here, so each fault applies to both kinds.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/node.h"
#include "storage/env/memory_env.h"
#include "testing/simulator/cluster/ledger.h"
#include "testing/simulator/cluster/network.h"
#include "testing/simulator/cluster/replica.h"

namespace troupe::sim {

class cluster;

class site {
 public:
  site(node_id id, cluster& all) : id_(id), cluster_(all) {}
  virtual ~site() = default;
  site(const site&) = delete;
  site& operator=(const site&) = delete;

  node_id id() const { return id_; }

  // -- the process --

  bool is_up() const { return is_up_; }
  // Whether the site is down, and the actors of its last process have released the files.
  virtual bool is_gone() const { return !is_up(); }
  // Starts a process. Does nothing until is_gone(), or while an impostor has the site's address;
  // the caller must then try again later.
  void start();
  // While a site is switched off, it has no process, and start() does nothing.
  void switch_off() {
    cut_power();
    is_off_ = true;
  }
  void switch_on() { is_off_ = false; }
  // Ends the process. The files keep everything that was written, synced or not. So the recorder
  // names a handler that was spending time (scheduler.h), although that handler still returns.
  void kill();
  // Ends the process by a power cut. Unsynced writes survive or are lost at random.
  void cut_power();
  // The power will fail within one of the next few calls to the file system.
  void cut_power_soon();
  // Ends the process and loses the disk for good. The next process starts on an empty disk.
  void wipe();
  // Pauses or resumes all actors of the process. A freeze ends at the latest with the process.
  void freeze(bool frozen);
  uint64_t freezes() const { return freezes_; }  // how often the site was frozen
  // Pauses or resumes the main group's state machine, as if a call into it did not return.
  void hang_machine(bool hangs);
  // Later processes have these timeouts, in place of the cluster's.
  void set_timing(const core::timing& t) { timing_ = t; }
  wall_clock::jumps& clock_jumps() { return *jumps_; }

  // -- the disk --

  storage::memory_env& files() { return *files_; }
  std::string dir() const { return "data"; }
  virtual std::string dir_of(const group& g) const = 0;
  uint64_t disks() const { return disks_; }  // how many disks the site has had
  // Copies the disk as a volume snapshot would. In the copy, each group's directory is complete.
  virtual std::shared_ptr<storage::memory_env> copy_disk();
  // From now on each writing call fails with probability `p`.
  void break_disk(double p);
  // The n-th reading call from now fails once, in this process or a later one. 0: none does.
  void fail_read(uint64_t n);
  uint64_t read_errors() const { return read_errors_; }  // how many reads fail_read() has failed
  // How many reads have failed at a bad block.
  uint64_t bad_block_reads() const;
  // Makes bad blocks readable again, with their old content. Blocks of snapshots stay bad.
  void rescue_bad_blocks();
  // Makes the disk stop answering, or answer again. A stall ends at the latest with the process.
  void stall_disk(bool stalled);
  // Each sync of a log takes a random time between `least` and `most`. Other calls take no time.
  void slow_disk(duration least, duration most);
  // From now on the disk has this size, also when it is replaced.
  void limit_disk(byte_count size);
  // fill_disk() leaves little free space, as if other files took it. give_room() undoes that.
  void fill_disk();
  void give_room() { files_->set_capacity(disk_size_.value); }
  // Corrupts a byte in the files that all groups share. Returns false if nothing was corrupted.
  virtual bool rot_shared_files(bool /*is_unreadable*/) { return false; }

  // -- its replicas --

  // The group's replica on this site; null unless the replica runs.
  replica* find(group_id group) const;
  // Like find(), but also returns a replica that has exited, as long as the process runs.
  replica* last_replica(group_id group) const;
  // The main group's state machine. It remains available after the process has ended.
  const ledger& machine() const { return *machine_; }

  // -- for the cluster and for impostors --

  // The options for a process with this site's id at the endpoint `at`. The caller adds the
  // storage, the machine and the first membership.
  node_options options_at(const endpoint& at);
  void adopt(caf::actor_id actor);
  // Whether the actor belongs to the process that is up.
  bool runs(caf::actor_id actor) const;
  // Must be called after each step of one of the site's actors.
  void observe(caf::actor_id ran, std::string_view name);
  void end();

 protected:
  // Opens the storage, starts the process, and joins the network.
  virtual absl::Status launch() = 0;
  // Tells the actors of the process to exit. They may still run for some steps.
  virtual void stop() = 0;
  // Returns false if the process must exit because its disk has failed.
  virtual bool after_step(caf::actor_id ran, std::string_view name) = 0;
  // Whether `disk_actor`, the actor that syncs the log, will sync in its next step.
  virtual bool syncs_next(caf::scheduled_actor& disk_actor) const = 0;
  virtual void on_wiped() = 0;

  endpoint next_run() { return {id_, ++run_}; }
  bool is_running(const endpoint& at) const { return is_up_ && at.incarnation == run_; }
  // Creates a replica, which replaces the group's last replica on this site.
  replica& add_replica(group& of, const std::shared_ptr<watched_storage>& log);
  std::shared_ptr<ledger> make_machine(replica& of);
  void on_started(replica& r, const raft& handle);
  void drop_replica(group_id group);
  void set_disk_actor(caf::actor_id actor);
  // The site goes on with a copy of its disk. The actors of the ended process keep the original,
  // which is returned, and on which every call now fails.
  std::unique_ptr<storage::memory_env> abandon_disk();
  const std::map<group_id, std::unique_ptr<replica>>& replicas() const { return replicas_; }

  const node_id id_;
  cluster& cluster_;

 private:
  std::unique_ptr<storage::memory_env> replace_disk(std::unique_ptr<storage::memory_env> with);
  void exit_after_disk_failure();
  void watch_reads();
  void set_paused(caf::actor_id actor, bool is_paused);
  void apply_pauses();

  std::unique_ptr<storage::memory_env> files_ = std::make_unique<storage::memory_env>();
  std::vector<std::unique_ptr<storage::memory_env>> lost_disks_;
  uint64_t disks_ = 1;
  uint64_t reads_to_error_ = 0, read_errors_ = 0;
  byte_count disk_size_ = no_bound;
  std::pair<duration, duration> sync_time_;
  std::shared_ptr<wall_clock::jumps> jumps_ = std::make_shared<wall_clock::jumps>();
  std::shared_ptr<ledger> machine_ = std::make_shared<ledger>(nullptr);
  ledger::state left_;  // what a machine on disk finds after a restart
  bool machine_hangs_ = false, is_off_ = false;
  std::optional<core::timing> timing_;

  // The state of the current process.
  uint64_t run_ = 0, freezes_ = 0;
  bool is_up_ = false, is_frozen_ = false, is_stalled_ = false;
  std::map<group_id, std::unique_ptr<replica>> replicas_;
  std::map<caf::actor_id, group_id> watched_;  // servers and leaders
  std::vector<caf::actor_id> actors_;          // sorted
  caf::actor_id disk_actor_ = 0, machine_actor_ = 0;
};

}  // namespace troupe::sim
