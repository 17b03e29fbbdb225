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

class virtual_threads;

class host_site final : public site {
 public:
  // An impostor knows only the kind of the main group (mistakes.h).
  static constexpr const char *kind = "ledger", *main_kind = "main";

  using site::site;

  std::string dir_of(const group& g) const override { return dir() + "/groups/" + g.name; }
  std::shared_ptr<storage::memory_env> copy_disk() override;
  // Corrupts the journal at most once between two starts, so that each block keeps an intact copy.
  bool rot_shared_files(bool is_unreadable) override;

  // Empty while the host is down.
  const std::optional<group_host>& handle() const { return handle_; }
  // The group's last durable catalog record on this host; null if there is none.
  const proto::Group* record_of(const std::string& name) const;
  // Sends what group_admin sends, but not over the network. No effect while the host is down.
  void order(admin_command command, group_id group = {});
  void order(const proto::HostRequest& request);
  // Like a plain node, each host has a replica of the main group, a member or not. No effect on
  // managed hosts.
  void order_main_replica();

  // The options for a process with this site's id at the endpoint `at`. The caller adds the storage
  // and the kinds.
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
  std::shared_ptr<virtual_threads> threads_;  // of a managed host
  host_addresses named_;                      // its option `cluster`
  std::weak_ptr<storage::group_storage> storage_;
  // The abandoned disks of ended processes. Each is kept while actors still hold the storage on it.
  std::vector<std::pair<std::weak_ptr<const void>, std::unique_ptr<storage::memory_env>>> ended_;
  std::set<caf::actor_id> log_stores_;
  // The logs by group name. Those of failed replicas are kept too, because the journal still
  // commits and acknowledges their writes.
  std::map<std::string, std::shared_ptr<watched_storage>> logs_;
  bool has_failed_ = false, is_rotten_ = false;
  std::map<std::string, proto::Group> records_;
  std::map<std::string, group*> directories_;  // by name: the group whose data the directory holds
};

// The request that starts a replica of `g`. If `first` is empty, the replica joins the group.
proto::HostRequest start_order(const group& g, const core::membership& first);

}  // namespace troupe::sim
