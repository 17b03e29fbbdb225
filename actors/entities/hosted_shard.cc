#include "actors/entities/hosted_shard.h"

#include <utility>

#include "actors/entities/release_0_5/replaying_shard.h"

namespace troupe::entity_detail {

std::shared_ptr<machine> machine_of_shard(const actor_description& program,
                                          const std::string& group,
                                          std::shared_ptr<shard_accounting> shared) {
  if (!shared) shared = std::make_shared<shard_accounting>(program_of_shard(program));
  return std::make_shared<replaying_shard>(program_of_shard(program), group, shared);
}

}  // namespace troupe::entity_detail
