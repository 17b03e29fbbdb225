// Finds out whether other nodes can reach this leader at its address in the membership, where they
// forward their clients. A node that comes back at another address, as a container does, may lead
// all the same, because it reaches the others itself.
//
// The leader corrects the membership only when no other node finds it at the old address: the
// program may have been started with outdated flags after an operator changed that.
//
// Part of the leader actor.
#pragma once

#include "actors/protocol/context/node_context.h"
#include "actors/protocol/leader/followers.h"

namespace troupe {

class address_check {
 public:
  address_check(leader_actor::pointer self, const node_context& node);

  bool is_in_doubt(const core::membership& members) const;
  // Call it at intervals. True when the other nodes have not found this one.
  bool has_moved(const core::membership& members, const followers& others);
  // `members` with the present address of this node.
  core::membership corrected(const core::membership& members) const;

 private:
  void ask(const peer_actor& link);

  leader_actor::pointer self_;
  const node_context& node_;
  instant next_check_;
  bool was_found_ = false, was_missed_ = false;
};

}  // namespace troupe
