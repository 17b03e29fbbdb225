// The middleman_connection actor: finds the server of another node through CAF's middleman, and
// exits when that is lost. A peer_link uses it as it does a channel, but sends its requests
// straight to CAF's proxy of the server.
//
//   probe the port ─► CAF connects ─► look up the greeter ─► greet ─► ping
//
// CAF's connect blocks the one actor that makes all connections, so it is asked only for a process
// that has just answered a probe. CAF buffers without a bound what a peer does not read. Pings wait
// in the same buffer, so the connection ends when they are late. The link then sends nothing until
// a greeting has passed all that was sent before.
//
// CAF remembers which actor it has found at a port until it hears of that actor's exit. The notice
// is lost if the peer gives up a connection and opens another before this side has noticed. So CAF
// is made to forget a greeter that does not answer, and the next attempt asks the peer again.
#pragma once

#include <string>

#include "actors/core/timing.h"
#include "actors/network_options.h"
#include "caf/fwd.hpp"
#include "proto/ids.h"

namespace troupe {

struct middleman_peer {
  std::string address;
  node_id id;  // 0: any node at this address
  network_options network;
  duration probe_timeout;
  duration silence_timeout;
};

// Works around the faults of CAF's OpenSSL module. It may be called any number of times.
void prepare_openssl_module(caf::actor_system& system);

// The actor answers caf::connect_atom with a `greeting` (channel.h).
caf::actor connect_over_middleman(caf::actor_system& system, middleman_peer to);

}  // namespace troupe
