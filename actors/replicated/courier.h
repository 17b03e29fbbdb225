// The courier actor: delivers the outputs of a replicated actor while this node leads.
//
// It takes the oldest outputs from the machine and sends each to the receiver as a request. When
// the receiver has responded, it writes an acknowledgement into the log. So after a failover the
// next courier repeats what may not have arrived.
#pragma once

#include "actors/raft.h"
#include "actors/replicated/actor_description.h"

namespace troupe {

// Keeps the couriers that `program` needs at the node whenever it leads. They need no lease: two at
// once only repeat. `program` must outlive the node.
void attach_couriers(caf::actor_system& system, raft node, const actor_description& program,
                     const caf::actor& receiver);

}  // namespace troupe
