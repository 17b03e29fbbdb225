// Nodes that talk over TCP, with CAF's remote actors.
//
// The port withstands any bytes, but without `security` it serves everybody who speaks the
// protocol: keep it on a network that only your nodes can reach, or give all nodes certificates.
#pragma once

#include "absl/status/statusor.h"
#include "actors/core/timing.h"
#include "actors/network/dialer.h"
#include "actors/network/encryption.h"
#include "actors/node.h"
#include "actors/system_config.h"
#include "caf/fwd.hpp"

namespace troupe {

// Spawns a peer_link for each peer. `system` must outlive the resolver, and its config must have
// been passed to `prepare_remote`.
resolver remote_resolver(caf::actor_system& system, const core::timing& timing);
// The same for a node that uses TLS. `self`: its id.
resolver remote_resolver(caf::actor_system& system, const core::timing& timing, node_id self,
                         const security& how);

// Lets other nodes reach this one. Returns the port that was bound (`at.port` may be 0).
absl::StatusOr<uint16_t> publish(const raft& node, caf::actor_system& system, const endpoint& at);
absl::StatusOr<uint16_t> publish(const raft& node, caf::actor_system& system, const endpoint& at,
                                 const security& how);

}  // namespace troupe
