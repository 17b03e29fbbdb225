// All of replicated actors: what replicated_actor.h has, the node behind a handle, nodes with any
// storage and network, and groups. It also includes all of CAF's core.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <absl/status/statusor.h>
#include <caf/all.hpp>

#include "exactly_once.h"
#include "group_host.h"
#include "member.h"
#include "replicated_actor.h"

namespace troupe {

namespace untyped {

// That its types have no mistake, and that their log names have different ids.
absl::Status check_description(const actor_description& what);
using starter = absl::AnyInvocable<absl::StatusOr<raft>(std::shared_ptr<machine>)>;
absl::StatusOr<caf::actor> spawn(caf::actor_system& system, const actor_description& what,
                                 starter start, duration timeout, const caf::actor& receiver);
absl::StatusOr<caf::actor> connect(const group_host& host, const actor_description& what,
                                   const std::string& group, duration timeout,
                                   connect_mode mode = connect_mode::checked);
caf::actor handle_at(raft replica, const actor_description& what);
group_kind kind_of(std::string name, const actor_description& what, caf::actor receiver);
std::optional<raft> node_of(const caf::actor& handle);
absl::Status add_call_target(raft caller, const std::string& name, const caf::actor& target);

}  // namespace untyped

// spawn_replicated on a node with any storage and network. `options.machine` is ignored.
template <class T>
absl::StatusOr<replicated<T>> spawn_replicated_on(
    caf::actor_system& system, node_options options, const caf::actor& receiver = nullptr,
    duration request_timeout = default_request_timeout) {
  auto start = [&](std::shared_ptr<machine> m) {
    options.machine = std::move(m);
    return start_node(system, std::move(options));
  };
  return untyped::as<T>(
      untyped::spawn(system, typed_state<T>::describe(), start, request_timeout, receiver));
}

// -- many replicated actors in one process (group_host.h) --

// For start_group_host. The kind has the name of the type, or its `log_name`. `receiver` gets the
// outputs of all groups of the kind that this host leads.
template <class T>
group_kind kind_of(caf::actor receiver = nullptr) {
  return untyped::kind_of(log_name_of<T>(), typed_state<T>::describe(), std::move(receiver));
}

// Gives each group of the kind an actor that runs wherever the group leads, by the rules of
// raft::spawn_while_leading. After `args` it gets the group's name as a std::string, a
// replicated<T> for it, and the fencing token.
template <class T, class Behavior, class... Args>
group_kind with_leader_actor(group_kind kind, Behavior behavior, Args... args) {
  kind.on_start = [=, earlier = std::move(kind.on_start)](const std::string& group, raft replica) {
    if (earlier) earlier(group, replica);
    const auto handle = untyped::handle_at(replica, typed_state<T>::describe());
    replica.spawn_while_leading(behavior, args..., group, caf::actor_cast<replicated<T>>(handle));
  };
  return kind;
}

// The handle of a group on this host or on any that it knows. It stays valid when replicas move,
// and exits with the host. The group does not end with the handle. If this host never had a
// replica, the call blocks until the group's leader has answered, with the errors of the other
// `connect`. The timeout of its requests is by default that of the host's options.
template <class T>
absl::StatusOr<replicated<T>> connect(const group_host& host, const std::string& group,
                                      duration request_timeout) {
  return untyped::as<T>(untyped::connect(host, typed_state<T>::describe(), group, request_timeout));
}

template <class T>
absl::StatusOr<replicated<T>> connect(const group_host& host, const std::string& group) {
  return connect<T>(host, group, host.request_timeout());
}

// The same without waiting, so an actor may call it. Requests wait for the group and its leader.
template <class T>
absl::StatusOr<replicated<T>> connect_async(const group_host& host, const std::string& group) {
  return untyped::as<T>(untyped::connect(host, typed_state<T>::describe(), group,
                                         host.request_timeout(), untyped::connect_mode::at_once));
}

// The same after group_host::create, which blocks. Each host may call it at each start. The other
// hosts may still be starting then, so a short request timeout does not shorten the wait.
template <class T>
absl::StatusOr<replicated<T>> spawn_replicated(const group_host& host, const std::string& group,
                                               host_addresses on = {}) {
  const auto timeout = std::max(host.request_timeout(), default_request_timeout);
  auto made = host.create(group, log_name_of<T>(), std::move(on), timeout);
  if (!made.ok()) return made;
  return connect<T>(host, group);
}

// The node behind a handle from spawn_replicated in this process; nothing for any other handle.
template <class... Signatures>
std::optional<raft> node_of(const caf::typed_actor<Signatures...>& handle) {
  return untyped::node_of(caf::actor_cast<caf::actor>(handle));
}

// Says where the calls to `name` go (effects::call) while this node leads. `target` is a handle
// that was made in this process. The groups of a host find each other without it, by their names.
template <class... Signatures>
absl::Status add_call_target(const raft& caller, const std::string& name,
                             const caf::typed_actor<Signatures...>& target) {
  return untyped::add_call_target(caller, name, caf::actor_cast<caf::actor>(target));
}

}  // namespace troupe
