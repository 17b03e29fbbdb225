// The node_policy of a replica on a host of groups.
#pragma once

#include <memory>

#include "actors/protocol/context/host_context.h"
#include "actors/protocol/context/node_policy.h"

namespace troupe {

// Returns the policy for `replica`, or the default node_policy if it has no host.
policy_ptr policy_for(const replica_context& replica, node_id id,
                      std::shared_ptr<const observed> board);

}  // namespace troupe
