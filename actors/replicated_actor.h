// Replicated actors: a plain struct with handlers becomes a typed CAF actor that survives the loss
// of a minority of its nodes. tools/docs/layers/replicated-actors.md is the manual.
//
//   struct counter {
//     using messages = troupe::types<add, get>;
//     int64_t total = 0;
//     int64_t on(const add& m) { return total += m.amount; }
//     int64_t on(const get&) const { return total; }  // const: a linearizable read
//   };
//   auto inspect(auto& f, counter& c) { return TROUPE_FIELDS(f, c.total); }  // snapshots
//
// Handlers must be deterministic. One that is not const may take `effects<counter>&` as a second
// parameter (programs/effects/effects.h). A handler may return nothing, a value, or a
// caf::expected.
//
// This header has what most programs need, and compiles quickly. replicated.h adds the node behind
// a handle, nodes with other storages and networks, and groups.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <absl/status/statusor.h>
#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>
#include <caf/exec_main.hpp>
#include <caf/scoped_actor.hpp>

#include "cow_map.h"
#include "member_options.h"
#include "protocol/messages/read_mode.h"
#include "replicated/typed_state.h"
#include "runtime/compat/type_ids.h"

namespace troupe {

// The typed handle of a replicated `T`.
template <class T>
using replicated = typename typed_state<T>::handle;

struct client_options {
  tls_files tls = {};                                   // the secret of the hosts, or certificates
  duration connect_timeout = std::chrono::seconds(10);  // for the first answer of a leader
  duration request_timeout = default_request_timeout;
  std::string group = {};  // its name, if the addresses are those of hosts of groups
  network_options network = {};
  std::string tls_name = {};  // in the nodes' certificates, if it is not the host of each address
  // The client also uses the addresses that the members or hosts name. False: only the given ones,
  // as behind a proxy.
  bool learns_addresses = true;
};

namespace untyped {

enum class connect_mode : uint8_t { checked, at_once };

absl::StatusOr<caf::actor> spawn(caf::actor_system& system, const actor_description& what,
                                 const member_options& options, const caf::actor& receiver);
absl::StatusOr<caf::actor> connect(caf::actor_system& system, const actor_description& what,
                                   const std::vector<std::string>& addresses,
                                   const client_options& options,
                                   connect_mode mode = connect_mode::checked);
absl::StatusOr<caf::actor> with_read_mode(const caf::actor& handle, read_mode mode);
caf::actor with_idempotency_key(const caf::actor& handle, std::string key);
void run_until_stopped(const caf::actor& handle, const service_hooks& hooks);
std::shared_ptr<machine> machine_of(std::unique_ptr<erased_state> state);

template <class T, class Handle = replicated<T>>
absl::StatusOr<Handle> as(const absl::StatusOr<caf::actor>& spawned) {
  if (!spawned.ok()) return spawned.status();
  return caf::actor_cast<Handle>(*spawned);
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
  return untyped::as<T>(untyped::spawn(system, typed_state<T>::describe(), options, receiver));
}

// The same with the options of the system's configuration and command line.
template <class T>
absl::StatusOr<replicated<T>> spawn_replicated(caf::actor_system& system,
                                               const caf::actor& receiver = nullptr) {
  const auto options = options_of(system.config());
  if (!options.ok()) return options.status();
  return spawn_replicated<T>(system, *options, receiver);
}

// The same handle in a process without a node. `addresses` are raft ports of members; when one
// fails, the next is used, and the client learns the others. The handles of a process share their
// connections. Blocks until a leader has answered: kUnavailable if none does in time,
// and kFailedPrecondition if it lacks one of the messages of `T`, or has types that do not fit.
template <class T>
absl::StatusOr<replicated<T>> connect(caf::actor_system& system,
                                      const std::vector<std::string>& addresses,
                                      const client_options& options = {}) {
  return untyped::as<T>(untyped::connect(system, typed_state<T>::describe(), addresses, options));
}

// The same without waiting, so an actor may call it. Requests wait for a leader instead, and one
// that the cluster cannot read gets an error.
template <class T>
absl::StatusOr<replicated<T>> connect_async(caf::actor_system& system,
                                            const std::vector<std::string>& addresses,
                                            const client_options& options = {}) {
  return untyped::as<T>(untyped::connect(system, typed_state<T>::describe(), addresses, options,
                                         untyped::connect_mode::at_once));
}

// A second handle of the same actor, whose reads have another mode. A sender's requests keep their
// order only within one handle. kInvalidArgument unless `handle` was made in this process.
template <class... Signatures>
absl::StatusOr<caf::typed_actor<Signatures...>> with_read_mode(
    const caf::typed_actor<Signatures...>& handle, read_mode mode) {
  const auto second = untyped::with_read_mode(caf::actor_cast<caf::actor>(handle), mode);
  if (!second.ok()) return second.status();
  return caf::actor_cast<caf::typed_actor<Signatures...>>(*second);
}

// A handle for one write to this actor or to an entity. Within the `idempotency_window`, a write
// with the same key gets the first one's result and has no effect, from whichever process it comes.
// A key has 1 to 255 bytes.
template <class... Signatures>
caf::typed_actor<Signatures...> with_idempotency_key(const caf::typed_actor<Signatures...>& handle,
                                                     std::string key) {
  return caf::actor_cast<caf::typed_actor<Signatures...>>(
      untyped::with_idempotency_key(caf::actor_cast<caf::actor>(handle), std::move(key)));
}

// As in service.h, for the node behind a handle. A client's handle is only ended. For a group's
// handle, pass its host instead.
template <class... Signatures>
void run_until_stopped(const caf::typed_actor<Signatures...>& handle,
                       const service_hooks& hooks = {}) {
  untyped::run_until_stopped(caf::actor_cast<caf::actor>(handle), hooks);
}

// The state machine of `T` without sessions, for //testing/kit. Its commands are
// `entry_of(message)`.
template <class T>
std::shared_ptr<machine> machine_of() {
  return untyped::machine_of(std::make_unique<typed_state<T>>());
}

// The message in a command of a subscription; nothing if it is of another type. The node has
// converted it to the types of its own program.
template <class M>
std::optional<M> message_in(std::string_view command) {
  const auto entry = parse_entry(command);
  return entry && entry->id == id_of<M>() ? codec::decode_stored<M>(entry->body) : std::nullopt;
}

}  // namespace troupe
