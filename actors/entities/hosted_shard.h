// Makes the state machine of a shard.
#pragma once

#include <memory>
#include <string>

#include "actors/entities/machine/shard_accounting.h"
#include "actors/programs/description/actor_description.h"

namespace troupe::entity_detail {

// `program` is a shard_description. Without a `group`, the machine takes all keys. Without
// `shared`, it counts for itself.
std::shared_ptr<machine> machine_of_shard(const actor_description& program,
                                          const std::string& group = "",
                                          std::shared_ptr<shard_accounting> shared = nullptr);

}  // namespace troupe::entity_detail
