// Whether an empty node may bootstrap the cluster whose first membership it was given.
//
// The node may have been a member before it lost its disk. So it bootstraps the cluster only after
// every other voter answered that it does not lead and that its log has no more than the first
// membership. Then nothing that this node said before it lost its disk counts any more:
// - A leader that counts the node's acknowledgements, or holds a lease by them, answers that it
//   leads.
// - A committed entry is in the log of another voter, and its answer shows that.
// - A candidate drops the node's grant when it answers (candidacy::let_go).
//
// Fewer answers are not enough: any of these may be true of the voter that did not answer.
//
// When a voter leads or has a longer log, the cluster exists already. Then this node waits for the
// leader, like a node that joins: the leader knows whether this data directory is a new one.
#pragma once

#include <set>

#include "actors/core/membership.h"
#include "actors/core/messages.h"

namespace troupe::core {

class founding {
 public:
  // `absent`: voters whose answers do not count; they may still run an earlier cluster of this
  // name. The caller knows that the others are a quorum, and that none of them has lost a disk: so
  // an existing cluster would show in their answers.
  founding(membership first, node_id self, const std::set<node_id>& absent = {});

  const membership& first() const { return first_; }
  // A reply to a roll call.
  void on_reply(const vote_reply& reply);

  enum class state { asks, begins, waits };
  state decide() const;
  // A voter that is in an existing cluster; 0 while none is known.
  node_id older() const { return older_; }
  // The other voters that have not answered yet.
  const std::set<node_id>& missing() const { return missing_; }

 private:
  membership first_;
  std::set<node_id> absent_, missing_;
  node_id older_;
};

}  // namespace troupe::core
