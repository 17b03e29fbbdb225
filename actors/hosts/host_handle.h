// The handle of a running host. actors/group_host.h starts one, and defines the types that are only
// declared here.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <absl/status/statusor.h>

#include "../../storage/groups/group_usage.h"
#include "../network_options.h"
#include "../node_config.h"
#include "../protocol/messages/server_interface.h"

namespace troupe {

class raft;
struct endpoint;
struct security;

// Cheap to copy, and thread safe. The host runs until shutdown() or stop() is called, its journal
// fails, or the last handle or the actor system is destroyed.
class group_host {
 public:
  struct shared;
  explicit group_host(std::shared_ptr<shared> p) : p_(std::move(p)) {}

  // -- the replicas on this host ------------------------------------------------------------------

  // Sorted.
  std::vector<std::string> group_names() const;
  // kNotFound, or the reason why it could not start. The handle does not keep the replica running.
  absl::StatusOr<raft> find(const std::string& group) const;
  std::optional<std::string> kind_of(const std::string& group) const;

  // -- groups -------------------------------------------------------------------------------------
  //
  // These calls block, so an actor must not make them. Any host takes them for any group. They are
  // idempotent: after kUnavailable, the same call finishes what this one began.

  // Starts a replica on each host of `on`, by default on as many of `cluster` as the kind asks for.
  // A majority of those and of `cluster` must answer, and the others must have run before. A group
  // that exists keeps its members, and those of its first replicas that have failed start again.
  // Managed hosts first wait until they have founded their cluster. kDataLoss: see
  // group_kind::is_permanent.
  absl::Status create(const std::string& group, const std::string& kind, host_addresses on = {},
                      duration timeout = default_request_timeout) const;
  // Deletes all replicas and their data. The name can then be used for a new group.
  absl::Status remove(const std::string& group, duration timeout = default_request_timeout) const;
  // While the group serves, `to` gets a replica, which catches up and takes the place of the voter
  // on `from`. `to` must be one of hosts(). On managed hosts the planner does that, and then leaves
  // the group where it is.
  absl::Status move_replica(const std::string& group, node_id from, node_id to,
                            duration timeout = default_request_timeout) const;
  absl::Status add_replica(const std::string& group, node_id on,
                           duration timeout = default_request_timeout) const;
  absl::Status remove_replica(const std::string& group, node_id from,
                              duration timeout = default_request_timeout) const;

  // -- the host -----------------------------------------------------------------------------------

  node_id id() const;
  const node_config& config() const;
  duration request_timeout() const;
  caf::actor_system& system() const;
  // This one, those of `cluster`, those that share a group with it, and those that know it.
  host_addresses hosts() const;
  // Whether that host has answered lately.
  bool reaches(node_id other) const;
  storage::group_usage disk() const;
  // What other hosts must reach. Publish it as the server of a plain node is published. It exits
  // with the host.
  const server_actor& server() const;
  // For a client of the group: its replica on each of hosts(), this host's first. One without a
  // replica answers `not_leader`. The function does not keep the host running.
  std::function<std::vector<peer_actor>()> servers_of(const std::string& group) const;

  // Hands over its leaderships, lets running tasks finish, and stops. True when its files are
  // closed; false after `patience`. It blocks, like raft::shutdown.
  bool shutdown(duration patience = duration::max());
  // Without a handover, and without waiting.
  void stop();

 private:
  template <class Handle>
  friend class weak_handle;
  friend struct host_vitals;
  friend absl::StatusOr<uint16_t> publish(const group_host& host, const endpoint& at,
                                          const security& how, const network_options& network);

  std::shared_ptr<shared> p_;
};

}  // namespace troupe
