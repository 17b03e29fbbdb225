// What the handle of entities points to. It passes each request on to the front of its key's shard,
// in the sender's thread. So a sender's requests for one key keep their order.
#pragma once

#include <memory>
#include <vector>

#include "caf/actor.hpp"

namespace troupe::entity_detail {

struct feed_type;

// `fronts` has one for each shard. They exit together, and the router with them. The router
// holds `kept` for as long as it has a handle.
caf::actor route_by_key(std::vector<caf::actor> fronts, std::shared_ptr<void> kept = nullptr,
                        const feed_type* feed = nullptr);

}  // namespace troupe::entity_detail
