// Where requests are meant to go, and the answer to those for a group that is not there.
#pragma once

#include <type_traits>

#include "actors/protocol/messages/messages.h"

namespace troupe {

// Writes, reads and orders name the cluster of managed hosts that they are for. The requests
// between replicas have their group's own cluster id.
template <class Request>
concept names_cluster_map = requires(Request m) {
  m.directory_id;
};

// The answer of a node or host that has no replica of the request's group. Nothing has happened,
// and another node may have one.
template <class Request>
auto no_replica(const Request& m) {
  if constexpr (std::is_same_v<Request, propose> || std::is_same_v<Request, read>)
    return outcome{m.id, raft_errc::not_leader, {}, {}, {}};
  else if constexpr (std::is_same_v<Request, admin_request>)
    return admin_reply{raft_errc::not_leader, {}, {}, "no replica of this group runs there"};
  else
    return make_error(raft_errc::unreachable);
}

}  // namespace troupe
