// The typed interfaces of a node as a whole. They need only the names of the messages, so a header
// that only passes such handles on can include this one in place of interfaces.h.
#pragma once

#include <map>
#include <string>

#include <caf/typed_actor.hpp>

#include "exchanges.h"

namespace troupe {

// The interface of a node for other nodes and for their clients: it takes every request of
// exchanges.h. A server implements it, and so does a peer_link, which stands in for a remote
// server.
using peer_actor = exchanges::apply<caf::typed_actor>;

// The voter of its node, from start to end. It owns acceptor and candidacy, and spawns and ends the
// leader.
using server_actor =
    peer_actor::extend<reacts_to<outvoted>, reacts_to<led>, replies_to<adopt>::with<peer_handles>,
                       replies_to<configure>::with<done>, reacts_to<handing_over>,
                       reacts_to<snapshot_kept>, reacts_to<machine_state>, reacts_to<digested>,
                       replies_to<read_entries>::with<entry_slice>, reacts_to<wake_up>,
                       replies_to<stage>::with<staged>, reacts_to<make_room>,
                       reacts_to<founding_committed>, reacts_to<disk_news>,
                       reacts_to<snapshot_news>, reacts_to<machine_news>, reacts_to<handler_news>,
                       reacts_to<tick>, replies_to<standing_query>::with<outcome>>;

using host_addresses = std::map<node_id, std::string>;

}  // namespace troupe
