// Brings the requests of clients and operators to the actor that answers them: this node's leader
// or state machine, or the server of another node.
//
// Part of the server actor.
#pragma once

#include <functional>

#include "actors/protocol/server/own_leader.h"
#include "actors/protocol/server/server_part.h"

namespace troupe {

class request_router : server_part {
 public:
  // A request crosses at most this many nodes in search of the leader.
  static constexpr uint32_t max_hops = 2;

  // `await_entry` is called when a read at this follower needs the machine to apply that entry.
  request_router(const server_part& base, const own_leader& leader, state_machine_actor machine,
                 std::function<void(log_index)> await_entry);

  // Whether a request was forwarded to the node that had this one's address before.
  bool is_for_another(uint64_t incarnation) const;

  // For `propose` and `read`.
  template <class Request>
  caf::result<outcome> to_leader(Request m);
  caf::result<outcome> read_stale(const read& m);
  // At this node, if it knows no other leader.
  caf::result<outcome> read_stale_at_leader(read m);
  caf::result<outcome> read_at_follower(const read& m);

  caf::result<admin_reply> to_node(const admin_request& m, node_id to);
  caf::result<admin_reply> to_own_leader(const admin_request& m);
  // Refuses the request if `to` is no member.
  caf::result<admin_reply> to_member(const admin_request& m, node_id to);

 private:
  template <class Request>
  Request addressed(Request m, node_id to) const;
  template <class Request>
  trace_context trace_of(const Request& m) const;
  template <class Request>
  caf::result<outcome> forward(Request m, const peer_actor& leader);
  query query_of(const read& m);

  const own_leader& leader_;
  state_machine_actor machine_;
  std::function<void(log_index)> await_entry_;
};

}  // namespace troupe
