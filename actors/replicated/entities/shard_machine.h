// The state machine of a shard. Until a decision of cluster version 5 it works as that of any
// replicated actor. From then on its leader evaluates, and every replica applies outcomes.
#pragma once

#include <memory>
#include <string>

#include "actors/replicated/entities/entity_memory.h"
#include "actors/replicated/entities/entity_metrics.h"
#include "actors/replicated/types/actor_description.h"

namespace troupe::entity_detail {

// What the shards of one host count together.
struct shard_accounting {
  explicit shard_accounting(const shard_program& program) : metrics(program) {}
  entity_memory memory;
  entity_metrics metrics;
};

// `shard` is a shard_description.
const shard_program& program_of(const actor_description& shard);

// Without a `group`, the machine takes all keys. Without `shared`, it counts for itself.
std::shared_ptr<machine> machine_of_shard(const actor_description& program,
                                          const std::string& group = "",
                                          std::shared_ptr<shard_accounting> shared = nullptr);

}  // namespace troupe::entity_detail
