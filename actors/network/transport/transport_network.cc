#include "actors/transport_network.h"

#include <random>

#include "actors/network/peer_link.h"
#include "actors/network/transport/connections.h"
#include "caf/actor_system.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "storage/try.h"

namespace troupe {

absl::StatusOr<transport_network> transport_network::open(caf::actor_system& system,
                                                          std::unique_ptr<transport> medium,
                                                          std::string address) {
  if (!medium) return absl::InvalidArgumentError("transport: is missing");
  auto port = std::make_shared<transport_port>();
  port->address = std::move(address);
  port->medium = std::move(medium);
  TROUPE_TRY(port->medium->listen(
      port->address, [inbox = port->inbox](const std::string& bytes) { inbox->deliver(bytes); }));
  return transport_network(system, std::move(port));
}

resolver transport_network::resolve(const core::timing& timing) const {
  return [system = system_, port = port_, timing](const server_actor& owner, node_id id,
                                                  const std::string& address) -> peer_actor {
    peer_link::options o{owner, id, address, timing};
    o.seed = std::random_device{}();
    o.connect = [=](bool urgent) {
      const auto over = urgent ? transport::lane::urgent : transport::lane::bulk;
      return connect_over(*system, port, {address, id, over, timing});
    };
    return system->spawn(as_actor<peer_link>, std::move(o));
  };
}

void transport_network::publish(const raft& node) const {
  publish(node.id(), node.server(), node.config().timing);
}

void transport_network::publish(node_id id, const server_actor& server,
                                const core::timing& timing) const {
  accept_over(*system_, port_, {id, server, timing});
}

}  // namespace troupe
