// A shard as its node sees it. Each log begins as that of release 0.5.0, with requests, and has
// outcomes from its first decision of cluster version 5 on. This part alone knows both machines.
#pragma once

#include <memory>
#include <string>

#include "actors/entities/machine/shard_accounting.h"
#include "actors/replicated/types/actor_description.h"

namespace troupe::entity_detail {

// `program` is a shard_description. Without a `group`, the machine takes all keys. Without
// `shared`, it counts for itself.
std::shared_ptr<machine> machine_of_shard(const actor_description& program,
                                          const std::string& group = "",
                                          std::shared_ptr<shard_accounting> shared = nullptr);

}  // namespace troupe::entity_detail
