// Committed entries never change (thesis 3.6.3): all nodes that commit an index have the same entry
// there, and no disk ever removes it.
#pragma once

#include "testing/simulator/cluster/invariants/invariant.h"

namespace troupe::sim {

class committed_immutable final : public invariant {
 public:
  committed_immutable(const world& w, complaint c)
      : invariant("committed is immutable", w, std::move(c)) {}

  void on_committed(node_id node, const committed_entry& entry, bool leads) override;
  void on_truncated(node_id node, log_index last_kept) override;
};

}  // namespace troupe::sim
