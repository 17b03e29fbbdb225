// A simulated host: the real group_host on the real storage, over files in memory that can lose
// their power.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/group_host.h"
#include "proto/host.pb.h"
#include "testing/groups/replica.h"

namespace troupe::sim {

class fleet;

class host {
 public:
  static constexpr const char* kind = "ledger";

  host(node_id id, fleet& all) : id_(id), fleet_(all) {}

  // -- the process --

  bool is_up() const { return process_ != nullptr; }
  // Whether the actors of the last process have released the files.
  bool is_gone() const { return storage_.expired(); }
  // No effect unless is_gone().
  void start();
  // The files keep everything that was written.
  void kill();
  // Unsynced writes survive by chance.
  void cut_power();
  // The power fails, and the disk is lost for good: the host starts again with an empty one.
  void wipe();
  // All its actors are stopped, or continue.
  void freeze(bool frozen);

  // -- the disk --

  // Works while the host is up, and once it is_gone().
  storage::memory_env& files();
  std::string dir() const { return "disk" + std::to_string(disks_); }
  // From now on each writing call fails with probability `p`.
  void break_disk(double p);
  // Other files leave only a little free space, or are gone again.
  void fill_disk();
  void give_room() { files_.set_capacity(no_bound.value); }
  // The journal stops answering, or answers again, at the latest when the process has ended.
  void stall_disk(bool stalled);
  // Each sync of the journal takes a time between these.
  void slow_disk(duration least, duration most) { sync_time_ = {least, most}; }

  // -- its replicas --

  node_id id() const { return id_; }
  // Null unless it runs.
  replica* find(group_id group) const;
  // The last durable one; null if there is none.
  const proto::Group* record_of(const std::string& name) const;
  // Sends what group_admin sends, but not over the network. No effect while the host is down.
  void order(admin_command command, group_id group = {});
  void order(const proto::HostRequest& request);

  // -- for the fleet --

  void adopt(caf::actor_id actor);
  void observe(caf::actor_id ran, std::string_view name);

 private:
  struct process {
    std::optional<group_host> handle;
    std::map<group_id, std::unique_ptr<replica>> replicas;
    std::map<caf::actor_id, group_id> watched;  // servers and leaders
    std::vector<caf::actor_id> actors;
    caf::actor_id journal = 0;
    bool frozen = false, stalled = false, failed = false;
  };

  absl::Status try_to_start();
  group_host_options options();
  group_kind make_kind();
  absl::StatusOr<std::shared_ptr<storage::group_storage>> open_storage();
  void on_recorded(std::string_view bytes);
  absl::Status on_opened(const std::string& name, storage::group_files& files);
  void on_committed(const absl::Status& status);
  void watch_journal(caf::actor_id journal);
  void end();
  void block_files();

  const node_id id_;
  fleet& fleet_;
  storage::memory_env files_;
  uint64_t disks_ = 1;  // how many it has had
  bool blocked_ = false;
  std::pair<duration, duration> sync_time_;
  std::weak_ptr<storage::group_storage> storage_;
  std::map<std::string, proto::Group> records_;
  std::map<std::string, group*> directories_;  // whose data each has
  uint64_t incarnation_ = 0;
  std::unique_ptr<process> process_;
};

}  // namespace troupe::sim
