// Entities: a plain struct for each key, durable and replicated, behind one typed handle.
// tools/docs/entities.md is the manual.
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
#pragma once

#include <memory>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <absl/status/statusor.h>

#include "entities/handle_description.h"
#include "entities/shard.h"
#include "replicated.h"

namespace troupe {

// Takes `(std::string key, message)` for each of the `messages` of `E`, and `list_entities`.
// Requests take effect exactly once, and those of one sender for one key in their order.
template <class E>
using entity_handle = typename entity_detail::handle_description<E>::handle;

namespace entity_detail {

template <class... Es>
const actor_description& shard_description() {
  return typed_state<shard<Es...>>().description();
}

absl::Status create_shards(const group_host& host, const actor_description& what, size_t shards);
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

}  // namespace entity_detail

// -- handles --------------------------------------------------------------------------------------
//
// These do not block, so an actor may call them. Requests wait for their shard and its leader.

// The handle exits with the host.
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

// For start_group_host. A later release of the program may append types to `Es`.
template <class... Es>
group_kind entity_kind() {
  const auto& what = entity_detail::shard_description<Es...>();
  auto kind = untyped::kind_of(what.types.state_name, what, nullptr);
  kind.replicas = 3;
  return kind;
}

// Creates the shards that do not exist, and blocks like spawn_replicated.
// Each host may call it at each start. kAlreadyExists if the cluster has another number of shards.
template <class... Es>
absl::Status create_entity_shards(const group_host& host) {
  return entity_detail::create_shards(host, entity_detail::shard_description<Es...>(),
                                      entity_detail::shard<Es...>::count);
}

// All in one call: starts a host that manages itself with the others, creates the shards, and
// returns a handle for each type. The host runs while the program holds it.
template <class... Es>
absl::StatusOr<std::tuple<group_host, entity_handle<Es>...>> spawn_entities(
    caf::actor_system& system, member_options options) {
  options.management.is_on = true;
  auto host = start_group_host(system, options, {entity_kind<Es...>()});
  if (!host.ok()) return host.status();
  if (auto created = create_entity_shards<Es...>(*host); !created.ok()) return created;
  const auto together = [&](const absl::StatusOr<entity_handle<Es>>&... handles)
      -> absl::StatusOr<std::tuple<group_host, entity_handle<Es>...>> {
    absl::Status all;
    (all.Update(handles.status()), ...);
    if (!all.ok()) return all;
    return std::tuple(*host, *handles...);
  };
  return together(connect_entities<Es>(*host)...);
}

// The same with the options of the system's configuration and command line.
template <class... Es>
absl::StatusOr<std::tuple<group_host, entity_handle<Es>...>> spawn_entities(
    caf::actor_system& system) {
  const auto options = options_of(system.config());
  if (!options.ok()) return options.status();
  return spawn_entities<Es...>(system, *options);
}

// -- for //testing/kit ----------------------------------------------------------------------------

// One shard that takes all keys, without sessions. Nothing delivers its calls.
template <class... Es>
std::shared_ptr<machine> machine_of_entities() {
  return machine_of<entity_detail::shard<Es...>>();
}

// A command or query of that machine.
template <class E, class M>
std::string entry_for_entity(std::string key, M message) {
  static_assert(E::messages::template has<M>, "list this type in `messages`");
  return entry_of(entity_detail::request_to<E, M>{std::move(key), {}, std::move(message)});
}

}  // namespace troupe
