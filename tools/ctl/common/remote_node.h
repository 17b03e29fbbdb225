// Access to a node of a running cluster, for a program that blocks, at the
// node's raft address. Every call has a deadline. Unlike a peer_link it never reconnects: an
// operator wants to see the reason at once.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/network/dialer.h"
#include "actors/network/encryption.h"
#include "actors/network_options.h"
#include "actors/protocol/messages/addressing.h"
#include "actors/protocol/messages/interfaces.h"
#include "caf/scoped_actor.hpp"
#include "tools/ctl/common/changes.h"

namespace troupe::tools {

class remote_node {
 public:
  struct settings {
    security tls;  // of Troupe's own connections
    network_options network;
  };

  remote_node(remote_node&&) = default;
  remote_node& operator=(remote_node&&) = delete;
  ~remote_node();

  // An error says in one line why there is no connection. With an `id`, no other node accepts it.
  static absl::StatusOr<remote_node> connect(caf::actor_system& system, const std::string& address,
                                             duration patience, const settings& how,
                                             node_id id = {});
  // Asks one after the other; the first that answers is it.
  static absl::StatusOr<remote_node> connect_to_any(caf::actor_system& system,
                                                    const std::vector<std::string>& addresses,
                                                    duration patience, const settings& how);
  // Connects to another node in the same way.
  absl::StatusOr<remote_node> connect_to(const std::string& address, duration patience,
                                         node_id id = {}) const {
    auto other = connect(*system_, address, patience, how_, id);
    if (other.ok()) other->select(group_), other->keep_to_cluster(directory_id_);
    return other;
  }

  const std::string& address() const { return address_; }
  // Whether it is a host of groups. Requests are then for the group that was selected.
  bool has_groups() const { return has_groups_; }
  // Known once it has listed its groups.
  bool is_managed() const { return directory_id_ != 0; }
  void select(group_id group) { group_ = group; }
  // Managed hosts of other clusters refuse the requests from now on, also over later connections.
  void keep_to_cluster(uint64_t directory_id) {
    if (directory_id_ == 0) directory_id_ = directory_id;
  }

  // Returns nothing when no answer came in time: the node may still have done what was asked. A
  // reply with the code `invalid` may come from a node of another version, which does not know the
  // request.
  template <class Reply, class Request>
  std::optional<Reply> ask(Request m, duration patience) {
    caf::scoped_actor self{*system_};
    std::optional<Reply> answer;
    if (!m.group) m.group = group_;
    if constexpr (names_cluster_map<Request>) m.directory_id = directory_id_;
    bool is_refused = false;
    self->request(node_, patience, m)
        .receive([&](Reply& reply) { answer = std::move(reply); },
                 [&](const caf::error& e) {
                   const auto code = code_of(e, raft_errc::none);
                   is_refused = code == raft_errc::invalid || code == raft_errc::not_allowed;
                   if constexpr (requires { answer->code; })
                     if (is_refused) answer.emplace().code = code;
                 });
    note_step(!is_refused && may_have_changed(m, answer));
    return answer;
  }

 private:
  remote_node(caf::actor_system& system, settings how, caf::actor channel)
      : system_(&system), how_(std::move(how)), channel_(std::move(channel)) {}

  caf::actor_system* system_;
  settings how_;
  caf::actor channel_;
  std::string address_;
  peer_actor node_;
  bool has_groups_ = false;
  group_id group_;
  uint64_t directory_id_ = 0;
};

}  // namespace troupe::tools
