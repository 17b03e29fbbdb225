// All of entities: what entity.h has, the steps of spawn_entities for a host that has other groups
// too, and the parts for the test kit. It also includes all of replicated.h.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include <absl/status/status.h>

#include "entity.h"
#include "replicated.h"

namespace troupe {
namespace entity_detail {

group_kind kind_of(const actor_description& shard);
absl::Status create_shards(const group_host& host, const actor_description& what, size_t shards);

}  // namespace entity_detail

// For start_group_host. A later release of the program may append types to `Es`.
template <class... Es>
group_kind entity_kind() {
  return entity_detail::kind_of(entity_detail::shard_description<Es...>());
}

// Creates the shards that do not exist, and blocks like spawn_replicated.
// Each host may call it at each start. kAlreadyExists if the cluster has another number of shards.
template <class... Es>
absl::Status create_entity_shards(const group_host& host) {
  return entity_detail::create_shards(host, entity_detail::shard_description<Es...>(),
                                      entity_detail::shard<Es...>::count);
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
