// Replicated actors: a plain struct with handlers becomes a typed CAF actor that survives the loss
// of a minority of its nodes. tools/docs/replicated-actors.md is the manual.
//
//   struct counter {
//     using messages = troupe::types<add, get>;
//     int64_t total = 0;
//     int64_t on(const add& m) { return total += m.amount; }
//     int64_t on(const get&) const { return total; }  // const: a linearizable read
//   };
//   auto inspect(auto& f, counter& c) { return troupe::fields(f, c.total); }  // snapshots
//
// Handlers must be deterministic. One that is not const may take `effects<counter>&` as a second
// parameter (replicated/effects.h). A handler may return nothing, a value, or a caf::expected.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/exactly_once.h"
#include "actors/group_host.h"
#include "actors/member.h"
#include "actors/replicated/typed_state.h"
#include "caf/all.hpp"

namespace troupe {

// The typed handle of a replicated `T`.
template <class T>
using replicated = typename typed_state<T>::handle;

struct client_options {
  tls_files tls = {};                                   // all empty: no TLS
  duration connect_timeout = std::chrono::seconds(10);  // for the first answer of a leader
  duration request_timeout = default_request_timeout;
  std::string group = {};  // its name, if the addresses are those of hosts of groups
};

namespace untyped {

using starter = absl::AnyInvocable<absl::StatusOr<raft>(std::shared_ptr<machine>)>;
absl::StatusOr<caf::actor> spawn(caf::actor_system& system, const actor_description& what,
                                 starter start, duration timeout, const caf::actor& receiver);
absl::StatusOr<caf::actor> connect(caf::actor_system& system, const actor_description& what,
                                   const std::vector<std::string>& addresses,
                                   const client_options& options);
absl::StatusOr<caf::actor> connect(const group_host& host, const actor_description& what,
                                   const std::string& group, duration timeout);
group_kind kind_of(std::string name, const actor_description& what, caf::actor receiver);
std::optional<raft> node_of(const caf::actor& handle);

template <class T>
absl::StatusOr<replicated<T>> as(const absl::StatusOr<caf::actor>& spawned) {
  if (!spawned.ok()) return spawned.status();
  return caf::actor_cast<replicated<T>>(*spawned);
}

}  // namespace untyped

// Starts this process's replica of `T` as a member of a cluster (member.h), and returns its handle.
// Requests to it take effect exactly once, in each sender's order, and wait through elections; the
// errors are those of spawn_session. `receiver` gets the outputs while this node leads, and is
// required if `T` has any.
//
// The actor exits when its node does. The node stops when the actor gets an exit message, when its
// last handle is gone, or with the actor system, which does not wait for it.
template <class T>
absl::StatusOr<replicated<T>> spawn_replicated(caf::actor_system& system,
                                               const member_options& options,
                                               const caf::actor& receiver = nullptr) {
  auto start = [&](std::shared_ptr<machine> m) {
    return start_member(system, options, std::move(m));
  };
  return untyped::as<T>(
      untyped::spawn(system, typed_state<T>::describe(), start, options.request_timeout, receiver));
}

// The same with the options of the system's configuration and command line.
template <class T>
absl::StatusOr<replicated<T>> spawn_replicated(caf::actor_system& system,
                                               const caf::actor& receiver = nullptr) {
  const auto options = options_of(system.config());
  if (!options.ok()) return options.status();
  return spawn_replicated<T>(system, *options, receiver);
}

// The same on a node with any storage and network. `options.machine` is ignored.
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

// The same handle in a process without a node. `addresses` are raft ports of members; when one
// fails, the next is used. Blocks until a leader has answered: kUnavailable if none does in time,
// and kFailedPrecondition if it lacks one of the messages of `T`.
template <class T>
absl::StatusOr<replicated<T>> connect(caf::actor_system& system,
                                      const std::vector<std::string>& addresses,
                                      const client_options& options = {}) {
  return untyped::as<T>(untyped::connect(system, typed_state<T>::describe(), addresses, options));
}

// -- many replicated actors in one process (group_host.h) --

// For start_group_host. The kind has the name of the type, or its `log_name`. `receiver` gets the
// outputs of all groups of the kind that this host leads.
template <class T>
group_kind kind_of(caf::actor receiver = nullptr) {
  return untyped::kind_of(log_name_of<T>(), typed_state<T>::describe(), std::move(receiver));
}

// The handle of a group on this host or on any that it knows. It stays valid when replicas move,
// and exits with the host. The group does not end with the handle. If this host never had a
// replica, the call blocks until the group's leader has answered, with the errors of the other
// `connect`.
template <class T>
absl::StatusOr<replicated<T>> connect(const group_host& host, const std::string& group,
                                      duration request_timeout = default_request_timeout) {
  if (const auto kind = host.kind_of(group); kind && *kind != log_name_of<T>())
    return absl::FailedPreconditionError(group + " is of the kind '" + *kind + "'");
  return untyped::as<T>(untyped::connect(host, typed_state<T>::describe(), group, request_timeout));
}

// The same after group_host::create, which blocks. Each host may call it at each start.
template <class T>
absl::StatusOr<replicated<T>> spawn_replicated(const group_host& host, const std::string& group,
                                               host_addresses on = {}) {
  if (auto made = host.create(group, log_name_of<T>(), std::move(on)); !made.ok()) return made;
  return connect<T>(host, group);
}

// The state machine of `T` without sessions, for //testing/kit. Its commands are
// `entry_of(message)`.
template <class T>
std::shared_ptr<machine> machine_of() {
  return std::make_shared<actor_machine>(std::make_unique<typed_state<T>>());
}

// The message in a command of a subscription; nothing if it is of another type.
template <class M>
std::optional<M> message_in(std::string_view command) {
  const auto entry = parse_entry(command);
  return entry && entry->id == id_of<M>() ? codec::decode<M>(entry->body) : std::nullopt;
}

// The node behind a handle from spawn_replicated in this process; nothing for any other handle.
template <class... Signatures>
std::optional<raft> node_of(const caf::typed_actor<Signatures...>& handle) {
  return untyped::node_of(caf::actor_cast<caf::actor>(handle));
}

}  // namespace troupe
