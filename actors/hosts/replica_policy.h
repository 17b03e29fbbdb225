// The node_policy of a replica on a host of groups.
#pragma once

#include <memory>

#include "actors/protocol/context/node_policy.h"
#include "actors/protocol/context/replica_context.h"

namespace troupe {

// For replica_context::make_policy.
policy_ptr make_replica_policy(const replica_context& replica, node_id id,
                               std::shared_ptr<const observed> board);

}  // namespace troupe
