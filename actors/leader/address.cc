// Where other nodes find this leader. They pass their clients on to it, at the address that the
// membership has. A node that comes back at another address, as a container does, may lead all the
// same, because it reaches the others itself.
//
// The leader then puts its own address into the membership. It does so only when no other node
// finds it at the old one: the program may have been started with outdated flags after an operator
// changed the address.
#include "actors/leader/leader.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {

bool leader::may_have_moved() const {
  const auto& address = options_.node->address;
  const auto& nodes = protocol_.members().nodes();
  const auto known = nodes.find(own_id());
  return !address.empty() && known != nodes.end() && known->second.address != address &&
         nodes.size() > 1 && !way_.found;
}

void leader::check_address() {
  if (!may_have_moved() || !can_serve() || now() < way_.next) return;
  way_.next = now() + timing().rpc_timeout();
  if (std::exchange(way_.missed, false)) return tell_address();
  for (const auto& [id, replicator] : followers_.actors()) ask_for_way(id);
}

// The other node passes an empty read on to the leader that it knows.
void leader::ask_for_way(node_id id) {
  const auto patience = timing().rpc_timeout() / 2;
  read there_and_back;
  there_and_back.patience = patience;
  self_->request(followers_.link(id), patience, there_and_back)
      .then(
          [this](const outcome& o) {
            way_.found |= o.code == raft_errc::none;
            way_.missed |= o.code == raft_errc::not_leader;
          },
          [](const caf::error&) { /* that node does not answer, which says nothing */ });
}

void leader::tell_address() {
  if (change_ || handover_ || !protocol_.settled()) return;
  const auto& members = protocol_.members();
  auto nodes = members.nodes();
  auto& mine = nodes.at(own_id()).address;
  TROUPE_EVENT(warn) << "node " << own_id() << ": no other node finds this one at " << mine
                     << ", so the membership gets its current address, " << options_.node->address;
  mine = options_.node->address;
  write_membership({members.configs(), std::move(nodes)});
}

}  // namespace troupe
