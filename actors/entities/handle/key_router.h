// What the handle of entities points to. In the sender's thread, it checks each request and passes
// it to the front. A request that concerns all shards gets an actor of its own.
#pragma once

#include <memory>

#include "actors/programs/sessions/front.h"

namespace troupe::entity_detail {

struct feed_type;

// `o.groups` has one for each shard. The router exits with its front. It holds `kept` only for as
// long as it has a handle; the front's timers would hold it longer.
caf::actor route_by_key(caf::actor_system& system, front::options o,
                        std::shared_ptr<void> kept = nullptr, const feed_type* feed = nullptr);

}  // namespace troupe::entity_detail
