// Leader completeness (Raft figure 3; thesis 3.6.3): every later leader has all entries that an
// earlier leadership committed, when its own leadership begins.
#pragma once

#include "testing/simulator/cluster/invariants/invariant.h"

namespace troupe::sim {

class leader_completeness final : public invariant {
 public:
  leader_completeness(const world& w, complaint c)
      : invariant("leader completeness", w, std::move(c)) {}

  void on_elected(node_id node, const vote& elected, const batches& log) override;
};

}  // namespace troupe::sim
