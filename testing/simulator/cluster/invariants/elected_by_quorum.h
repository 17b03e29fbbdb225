// An election quorum of the membership in a leader's log granted its vote (thesis 3.4, 4.3). A
// voter that this membership knows with another disk does not count: it lost its disk and forgot
// what it promised.
#pragma once

#include "testing/simulator/cluster/invariants/invariant.h"

namespace troupe::sim {

class elected_by_quorum final : public invariant {
 public:
  elected_by_quorum(const world& w, complaint c)
      : invariant("elected by a quorum", w, std::move(c)) {}

  void on_vote_reply(node_id node, const core::vote_reply& reply) override;
  void on_elected(node_id node, const vote& elected, const batches& log) override;

 private:
  // For each requested vote: the voters that granted it, and their disks.
  std::map<leader_id, std::map<node_id, std::set<uint64_t>>> granted_;
};

}  // namespace troupe::sim
