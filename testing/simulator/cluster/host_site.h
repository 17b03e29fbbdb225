// A site that runs a host of groups: the real group_host on the real journal.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/group_host.h"
#include "testing/simulator/cluster/site.h"
#include "troupe/proto/host.pb.h"

namespace troupe::sim {

class host_site final : public site {
 public:
  // An impostor knows only the kind of the main group (mistakes.h).
  static constexpr const char *kind = "ledger", *main_kind = "main";

  using site::site;

  std::string dir_of(const group& g) const override { return dir() + "/groups/" + g.name; }
  std::shared_ptr<storage::memory_env> copy_disk() override;
  // Once between two starts, so that each block of the journal keeps an intact copy.
  bool rot_shared_files(bool is_unreadable) override;

  // The last durable one; null if there is none.
  const proto::Group* record_of(const std::string& name) const;
  // Sends what group_admin sends, but not over the network. No effect while the host is down.
  void order(admin_command command, group_id group = {});
  void order(const proto::HostRequest& request);
  // Like a plain node, each host has a replica of the main group, a member or not.
  void order_main_replica();

  // All options but storage and kinds, for a process with its id at `at`.
  group_host_options host_options_at(const endpoint& at);
  storage::group_storage_options storage_options();

 private:
  absl::Status launch() override;
  void stop() override;
  bool after_step(caf::actor_id ran, std::string_view name) override;
  bool syncs_next(caf::scheduled_actor& disk_actor) const override;
  void on_wiped() override;

  group_kind kind_named(const char* name);
  absl::StatusOr<std::shared_ptr<storage::group_storage>> open_storage(const endpoint& at);
  void on_recorded(std::string_view bytes);
  absl::Status on_opened(const std::string& name, storage::group_files& files);
  void on_committed(const absl::Status& status);

  std::optional<group_host> handle_;
  std::weak_ptr<storage::group_storage> storage_;
  // Copies of the disk, on which the actors of ended processes fail, while they hold their storage.
  std::vector<std::pair<std::weak_ptr<const void>, std::unique_ptr<storage::memory_env>>> ended_;
  std::set<caf::actor_id> log_stores_;
  // Also of replicas that have failed: the journal still commits and acknowledges their writes.
  std::map<std::string, std::shared_ptr<watched_storage>> logs_;
  bool has_failed_ = false, is_rotten_ = false;
  std::map<std::string, proto::Group> records_;
  std::map<std::string, group*> directories_;  // whose data each has
};

// The order that starts a replica of `g`. Without `first` it joins.
proto::HostRequest start_order(const group& g, const core::membership& first);

}  // namespace troupe::sim
