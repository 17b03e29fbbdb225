// Entities: a plain struct for each key, durable and replicated, behind one typed handle.
// tools/docs/reference/entities.md is the manual.
//
//   struct account {
//     using messages = troupe::types<deposit, pay>;
//     int64_t cents = 0;
//     int64_t on(const deposit& m) { return cents += m.cents; }
//     void on(const pay& m, troupe::entity_effects<account>& fx) {
//       cents -= m.cents;
//       fx.call(m.to, deposit{m.cents});
//     }
//   };
//   auto [host, accounts] = troupe::value_or_exit(troupe::spawn_entities<account>(system));
//   self->send(accounts, "ann", pay{"bob", 5});
//
// The keys are spread over shards, each a group of a host (group_host.h) with all types of
// entities.
//
// This header has what most programs need, and compiles quickly. entities.h adds the steps of
// spawn_entities, the parts for the test kit, and all of replicated.h.
#pragma once

#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <absl/status/statusor.h>

#include "entities/handle_description.h"
#include "entities/shard.h"
#include "hosts/host_handle.h"
#include "replicated_actor.h"
#include "types/json/json_document.h"

namespace troupe {

// Takes `(std::string key, message)` for each of the `messages` of `E`, `list_entities`, with a
// `feed_retention` also `read_changes`, and for a workflow `list_runs`. Requests take effect
// exactly once, and those of one sender for one key in their order.
template <class E>
using entity_handle = typename entity_detail::handle_description<E>::handle;

template <class W>
class flow;

namespace entity_detail {

// The struct of a workflow (workflow.h).
template <class W>
concept has_function = requires(const W& input, flow<W>& w) {
  input.run(w);
};

template <class... Es>
const actor_description& shard_description() {
  return shard<Es...>::program().description();
}

// Starts a host that manages itself, and creates the shards. If `options` is null, it uses those of
// the system's configuration.
absl::StatusOr<group_host> start_host(caf::actor_system& system, const member_options* options,
                                      const actor_description& what, size_t shards);
absl::StatusOr<caf::actor> connect_router(const actor_description& what, size_t shards,
                                          const group_host& host);
absl::StatusOr<caf::actor> connect_router(const actor_description& what, size_t shards,
                                          caf::actor_system& system,
                                          const std::vector<std::string>& addresses,
                                          client_options options);

template <class E>
absl::StatusOr<entity_handle<E>> connect_as(auto&... where) {
  return untyped::as<E, entity_handle<E>>(
      connect_router(handle_description<E>::get(), shard_count<E>(), where...));
}

template <class... Es>
absl::StatusOr<std::tuple<group_host, entity_handle<Es>...>> spawn(caf::actor_system& system,
                                                                   const member_options* options) {
  const auto host = start_host(system, options, shard_description<Es...>(), shard<Es...>::count);
  if (!host.ok()) return host.status();
  absl::Status all;
  const auto take = [&]<class Handle>(absl::StatusOr<Handle> handle) {
    all.Update(handle.status());
    return handle.ok() ? *std::move(handle) : Handle();
  };
  std::tuple<group_host, entity_handle<Es>...> made{*host, take(connect_as<Es>(*host))...};
  if (!all.ok()) return all;
  return made;
}

}  // namespace entity_detail

// -- handles --------------------------------------------------------------------------------------
//
// These do not block, so an actor may call them. Requests wait for their shard and its leader.

// The handle keeps the host running, and exits if the host is stopped.
template <class E>
absl::StatusOr<entity_handle<E>> connect_entities(const group_host& host) {
  return entity_detail::connect_as<E>(host);
}

// In a process without a host. `addresses` are those of some hosts.
template <class E>
absl::StatusOr<entity_handle<E>> connect_entities(caf::actor_system& system,
                                                  const std::vector<std::string>& addresses,
                                                  const client_options& options = {}) {
  return entity_detail::connect_as<E>(system, addresses, options);
}

// -- hosts ----------------------------------------------------------------------------------------

// Starts a host that manages itself with the others, creates the shards, and returns a handle for
// each type. The host runs while the program holds it or one of the handles. A later release of the
// program may append types to `Es`.
template <class... Es>
absl::StatusOr<std::tuple<group_host, entity_handle<Es>...>> spawn_entities(
    caf::actor_system& system, const member_options& options) {
  return entity_detail::spawn<Es...>(system, &options);
}

// The same with the options of the system's configuration and command line.
template <class... Es>
absl::StatusOr<std::tuple<group_host, entity_handle<Es>...>> spawn_entities(
    caf::actor_system& system) {
  return entity_detail::spawn<Es...>(system, nullptr);
}

}  // namespace troupe
