// How a node or a host of groups finds its peers.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "../messages/interfaces.h"

namespace troupe {

// Gives a handle to a peer: a peer_link to a remote server, or a server in this process. Actors
// that the resolver spawns must end with `owner`, the server that asks.
using resolver =
    std::function<peer_actor(const server_actor& owner, node_id, const std::string& address)>;

}  // namespace troupe
