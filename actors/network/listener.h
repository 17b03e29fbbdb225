// The listener actor: accepts connections for a node's server. Each gets a channel of its own.
//
// The number of connections is bounded (admission.h). Where too many have not greeted yet, the
// oldest of those makes room: a node greets at once, whoever only holds a connection open does not.
// The listener ends with the server.
#pragma once

#include <map>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/network/channel.h"
#include "actors/network/dialer.h"
#include "actors/network/refusals.h"
#include "actors/network_options.h"
#include "actors/runtime/compat/broker.h"

namespace troupe {

using doormen = std::vector<caf::io::doorman_ptr>;

// One for each IP address of `at` that this machine has, all with the same port.
absl::StatusOr<doormen> open_doormen(caf::actor_system& system, const endpoint& at);

class listener final : public compat::broker {
 public:
  struct options {
    doormen doors;
    std::shared_ptr<const network_identity> here;
  };

  listener(caf::actor_config& config, options o);

  const char* name() const override { return "listener"; }
  caf::behavior make_behavior() override;

 private:
  void accept(caf::io::connection_handle socket);

  options options_;
  const std::shared_ptr<admission> admission_ =
      std::make_shared<admission>(options_.here->max_clients);
  std::map<uint64_t, caf::actor_addr> silent_;  // those that have not greeted, in their order
  uint64_t accepted_ = 0;
  refusals refusals_{"a connection"};
};

// Returns the port that was bound (`at.port` may be 0).
absl::StatusOr<uint16_t> listen(caf::actor_system& system, const endpoint& at,
                                std::shared_ptr<const network_identity> here);
// The same on any network.
absl::StatusOr<uint16_t> accept_connections(caf::actor_system& system, const endpoint& at,
                                            network_identity here, const network_options& network);

}  // namespace troupe
