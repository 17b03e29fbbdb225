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
#include "caf/fwd.hpp"

namespace troupe {

// Does what `prepare` does, and loads CAF's middleman unless the program loads one, before or after
// this call. It changes no setting. `timing` is unused: each node has its own.
void prepare_remote(caf::actor_system_config& config, const core::timing& timing = {});

// For a program whose main work is its nodes. Runs their quick actors in the thread of the
// sockets (compat/io.h), and sets CAF's threads, throughput and polling for low latency. Later
// settings override these. On CAF 0.17, a delayed message and a timeout that are due at nearly the
// same time may then arrive in either order.
void tune(caf::actor_system_config& config);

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
