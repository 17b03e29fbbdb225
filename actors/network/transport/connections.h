// Connections over a transport of the program (README.md).
#pragma once

#include <memory>
#include <random>
#include <string>

#include "actors/core/timing.h"
#include "actors/network/transport/inbox.h"
#include "actors/protocol/messages/interfaces.h"
#include "actors/transport.h"

namespace troupe {

// What the connections of one node share.
struct transport_port {
  std::string address;
  std::shared_ptr<transport_inbox> inbox = std::make_shared<transport_inbox>();
  std::unique_ptr<transport> medium;
};

// One end of a connection.
struct connection_end {
  static uint64_t new_number() {
    std::random_device rng;
    return uint64_t{rng()} << 32 | rng() | 1;
  }

  // False when the message is too large.
  bool send(proto::Envelope::Kind kind, proto::Envelope head = {},
            const wire::parts& body = {}) const {
    head.set_kind(kind);
    head.set_to(other);
    head.set_from(own);
    head.set_address(port->address);
    auto bytes = pack(head, body);
    if (bytes.size() > transport::max_message_bytes) return false;
    port->medium->send(other_address, head.urgent() ? transport::lane::urgent : over,
                       std::move(bytes));
    return true;
  }

  // Tells the sender of a message that its connection is unknown here.
  static void reset(std::shared_ptr<transport_port> port, const proto::Envelope& of) {
    connection_end{std::move(port), of.address(), transport::lane::urgent, of.to(), of.from()}.send(
        proto::Envelope::RESET);
  }

  std::shared_ptr<transport_port> port;
  std::string other_address;
  transport::lane over = transport::lane::urgent;
  uint64_t own = 0, other = 0;
};

struct connect_options {
  std::string address;
  node_id peer;
  transport::lane over;
  core::timing timing;
};
// Spawns a caller. Like a channel, it answers caf::connect_atom with a `greeting`, and exits with
// its connection. It is the server in that greeting, too.
caf::actor connect_over(caf::actor_system& system, std::shared_ptr<transport_port> port,
                        connect_options options);

struct accept_options {
  node_id self;
  server_actor server;
  core::timing timing;
};
// Spawns the acceptor, which exits with the server.
void accept_over(caf::actor_system& system, std::shared_ptr<transport_port> port,
                 accept_options options);

}  // namespace troupe
