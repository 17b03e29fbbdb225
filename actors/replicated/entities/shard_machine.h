// The state machine of a shard. Until a decision of cluster version 5 it works as that of any
// replicated actor. From then on its leader evaluates, and every replica applies outcomes.
#pragma once

#include <memory>
#include <string>

#include "actors/replicated/entities/entity_memory.h"
#include "actors/replicated/types/actor_description.h"

namespace troupe::entity_detail {

// `program` is a shard_description. Without a `group`, the machine takes all keys.
std::shared_ptr<machine> machine_of_shard(
    const actor_description& program, const std::string& group = "",
    std::shared_ptr<entity_memory> memory = std::make_shared<entity_memory>());

}  // namespace troupe::entity_detail
