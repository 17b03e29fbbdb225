// Log matching (Raft figure 3; thesis 3.5): if two logs have an entry of the same leader at the
// same index, they are equal up to there.
//
// A batch's checksum covers that of the batch before it. So two checks are enough: all batches with
// one leader and index are equal, and each log is such a chain.
#pragma once

#include "testing/simulator/cluster/invariants/invariant.h"

namespace troupe::sim {

class log_matching final : public invariant {
 public:
  log_matching(const world& w, complaint c) : invariant("log matching", w, std::move(c)) {}

  void on_appended(node_id node, const batch& b) override;
};

}  // namespace troupe::sim
