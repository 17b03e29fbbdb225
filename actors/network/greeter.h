// The greeter actor: what other processes reach first on CAF's middleman (middleman_connection.h).
// It gives them the node's id, server and interface, and answers their pings. It exits with the
// server.
#pragma once

#include "absl/status/statusor.h"
#include "actors/network/channel.h"
#include "actors/network/dialer.h"
#include "actors/network_options.h"

namespace troupe {

// kFailedPrecondition if the system lacks the module for this network. kInvalidArgument for options
// that do not go with it; `has_tls` says whether Troupe was given certificates.
absl::Status check_network(caf::actor_system& system, const network_options& network, bool has_tls);

// Spawns a greeter, and publishes it unless the node opens no port. Returns the port that was
// bound, or `at.port`. Blocks until the middleman has answered.
absl::StatusOr<uint16_t> publish_on_middleman(caf::actor_system& system, const endpoint& at,
                                              const network_identity& here,
                                              const network_options& network);

}  // namespace troupe
