// Replaces peer_link in the simulated network: one link for each sender and receiver. `address` is
// where the sender looks for the receiver; a client finds every node, with an empty one.
//
// Each direction of each request and reply may be lost, delayed, duplicated, overtaken, refused as
// unreachable, or cut off on its way. Some messages go through the wire format. Client messages are
// not duplicated: they travel on TCP, and nothing else would recognise a copy.
#pragma once

#include <functional>

#include "actors/protocol/messages/interfaces.h"
#include "testing/simulator/cluster/network.h"
#include "testing/simulator/cluster/type_ids.h"

namespace troupe::sim {

// Internal to the link: a message arrives.
struct arrival {
  std::function<void()> happens;
};

using link_actor = peer_actor::extend<reacts_to<arrival>>;

struct link_state {
  static inline const char* name = "link";
};

link_actor::behavior_type faulty_link(link_actor::stateful_pointer<link_state> self, network* net,
                                      endpoint from, node_id to, std::string address);

}  // namespace troupe::sim

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::sim::arrival)
