// Starts and ends the couriers of a replicated actor with the leaderships of its node.
#pragma once

#include "actors/programs/description/actor_description.h"
#include "actors/raft.h"

namespace troupe {

// Calls `start` whenever the node begins to lead, and kills its actor when that ends.
void attach_courier(raft node, std::function<caf::actor(const raft&)> start);

// Keeps the couriers that `program` needs at the node whenever it leads. They need no lease: two at
// once only repeat. `program` must outlive the node.
void attach_couriers(caf::actor_system& system, const raft& node, const actor_description& program,
                     const caf::actor& receiver);

}  // namespace troupe
