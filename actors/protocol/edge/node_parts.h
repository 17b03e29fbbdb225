// What all copies of a node's handle (raft.h) share. The node stops when it is destroyed.
#pragma once

#include <memory>

#include "actors/node_config.h"
#include "actors/protocol/board/observed.h"
#include "actors/protocol/context/shared_facts.h"
#include "actors/protocol/context/wall_clock.h"
#include "actors/protocol/edge/exits.h"
#include "actors/protocol/edge/extensions.h"
#include "actors/protocol/edge/intake.h"
#include "actors/protocol/edge/slots.h"
#include "actors/protocol/messages/interfaces.h"
#include "caf/send.hpp"

namespace troupe {

class raft;

struct node_parts {
  ~node_parts() { caf::anon_send_exit(server, caf::exit_reason::user_shutdown); }

  caf::actor_system* system = nullptr;
  node_id id = {};
  node_config config = {};
  server_actor server = {};
  edge_actor edge = {};
  // Only addresses: the end of an actor system waits until no handle of a detached actor is left.
  caf::actor_addr machine = {}, watchdog = {};
  std::shared_ptr<intakes> inputs;
  std::shared_ptr<observed> board;
  troupe::exits exits = troupe::exits();  // of all the node's actors
  std::shared_ptr<const shared_facts> facts = std::make_shared<shared_facts>();
  wall_clock clock{instant()};
  slots asked = slots(0);
  extensions program = {};
};

raft make_handle(std::unique_ptr<node_parts> parts);

}  // namespace troupe
