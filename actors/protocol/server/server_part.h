// The base of those parts of the server actor that only read what the server knows: its voter, its
// memberships and its peers. The server owns all of these, and outlives its parts.
#pragma once

#include <algorithm>
#include <utility>

#include "actors/core/acceptor.h"
#include "actors/core/roster.h"
#include "actors/protocol/context/node_context.h"
#include "actors/protocol/server/peer_table.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

class server_part {
 public:
  server_part(server_actor::pointer self, const node_context& node, const core::acceptor& voter,
              const core::roster& memberships, const peer_table& peers)
      : self_(self), node_(node), voter_(voter), roster_(memberships), peers_(peers) {}

 protected:
  instant now() const { return self_->clock().now(); }
  const core::timing& timing() const { return node_.config.timing; }
  const core::membership& members() const { return roster_.members(); }

  // For a question that is repeated anyway, so nothing happens when no answer comes.
  template <class Request, class Handler>
  void ask_peer(const peer_actor& peer, Request question, Handler on_answer,
                duration min_timeout = {}) {
    self_->request(peer, std::max(timing().rpc_timeout(), min_timeout), std::move(question))
        .then(std::move(on_answer), [](const caf::error&) {});
  }

  server_actor::pointer self_;
  const node_context& node_;
  const core::acceptor& voter_;
  const core::roster& roster_;
  const peer_table& peers_;
};

}  // namespace troupe
