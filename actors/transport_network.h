// Nodes that talk over a transport of the program (transport.h).
//
//   auto network = transport_network::open(system, std::move(my_transport), address);
//   options.resolve = network->resolve(options.timing);
//   auto node = start_node(system, options);
//   network->publish(*node);
#pragma once

#include <memory>
#include <string>

#include <absl/status/statusor.h>

#include "node.h"
#include "transport.h"

namespace troupe {

struct transport_port;

// For one node. The transport is destroyed after the node has exited and this object is gone.
class transport_network {
 public:
  // Listens at `address`, which is the node's own in the membership. `prepare` must have been
  // called on the system's config.
  static absl::StatusOr<transport_network> open(caf::actor_system& system,
                                                std::unique_ptr<transport> medium,
                                                std::string address);

  // For node_options.
  resolver resolve(const core::timing& timing) const;
  // Lets other nodes reach this one.
  void publish(const raft& node) const;
  // The same for a host of groups.
  void publish(node_id id, const server_actor& server, const core::timing& timing) const;

 private:
  transport_network(caf::actor_system& system, std::shared_ptr<transport_port> port)
      : system_(&system), port_(std::move(port)) {}

  caf::actor_system* system_;
  std::shared_ptr<transport_port> port_;
};

}  // namespace troupe
