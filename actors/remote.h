// Nodes that talk over TCP: by default over Troupe's own connections, or over CAF's middleman
// (network_options.h).
//
// Troupe's own port withstands any bytes, but without a secret or certificates it serves everybody
// who speaks the protocol. So it listens beyond loopback only with those, or if it is `insecure`.
// A stranger at CAF's port can also crash the process.
#pragma once

#include <absl/status/statusor.h>
#include <caf/fwd.hpp>

#include "core/timing.h"
#include "network/dialer.h"
#include "network/encryption.h"
#include "network_options.h"
#include "node.h"
#include "system_config.h"

namespace troupe {

// Spawns a peer_link for each peer. `system` must outlive the resolver, and its config must have
// been passed to `prepare_remote`. For TLS on Troupe's own network, give `how` and the node's id.
resolver remote_resolver(caf::actor_system& system, const core::timing& timing, node_id self = {},
                         const security& how = {}, const network_options& network = {});

// Lets other nodes reach this one. Returns the port that was bound (`at.port` may be 0).
absl::StatusOr<uint16_t> publish(const raft& node, caf::actor_system& system, const endpoint& at,
                                 const security& how = {}, const network_options& network = {});

}  // namespace troupe
