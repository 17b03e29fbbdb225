// One handle for the links of all strands (runtime/strands.h) to a peer. It passes a request to the
// link of its sender's strand, so a group's messages stay in one thread from the leader to the
// socket.
#pragma once

#include <functional>

#include "actors/protocol/messages/interfaces.h"

namespace troupe {

// `spawn` starts the link of the current strand. It gets that of the first strand, or null to start
// that one. The others start with their first request, and the handle exits with the first.
peer_actor link_for_each_strand(caf::actor_system& system,
                                std::function<peer_actor(peer_actor first)> spawn);

}  // namespace troupe
