#include "actors/protocol/leader/address_check.h"

#include <utility>

#include "proto/trace.h"

namespace troupe {

address_check::address_check(leader_actor::pointer self, const node_context& node)
    : self_(self),
      node_(node),
      next_check_(self->clock().now() + node.config.timing.rpc_timeout()) {}

bool address_check::is_in_doubt(const core::membership& members) const {
  const auto& nodes = members.nodes();
  const auto known = nodes.find(node_.id);
  return !node_.address.empty() && known != nodes.end() && known->second.address != node_.address &&
         nodes.size() > 1 && !was_found_;
}

bool address_check::has_moved(const core::membership& members, const followers& others) {
  const auto now = self_->clock().now();
  if (!is_in_doubt(members) || now < next_check_) return false;
  next_check_ = now + node_.config.timing.rpc_timeout();
  if (std::exchange(was_missed_, false)) return true;
  for (const auto& [id, replicator] : others.actors()) ask(others.link(id));
  return false;
}

// The other node forwards an empty read to the leader that it knows.
void address_check::ask(const peer_actor& link) {
  const read probe{.patience = node_.config.timing.rpc_timeout() / 2};
  self_->request(link, probe.patience, probe)
      .then(
          [this](const outcome& o) {
            was_found_ |= o.code == raft_errc::none;
            was_missed_ |= o.code == raft_errc::not_leader;
          },
          [](const caf::error&) { /* that node does not answer, which says nothing */ });
}

core::membership address_check::corrected(const core::membership& members) const {
  auto nodes = members.nodes();
  auto& own = nodes.at(node_.id).address;
  TROUPE_EVENT(warn) << "node " << node_.id << ": no other node finds this one at " << own
                     << ", so the membership gets its current address, " << node_.address;
  own = node_.address;
  return members.with_nodes(std::move(nodes));
}

}  // namespace troupe
