// Rules for the protocol state of one node, checked at every step, in release builds too. The rules
// for a whole cluster are in testing/simulator/cluster/invariants.
#pragma once

#include "actors/core/vote_order.h"

namespace troupe::core {

// A saved vote never falls (thesis 3.4: a term never falls, and a node votes once in a term).
void check_vote_step(const vote& before, const vote& after, vote_mode mode);

// A committed entry is never removed (thesis 3.6.3, leader completeness).
void check_truncation(log_index last_kept, log_index committed);

// A leader commits by counting only entries of its own leadership (thesis 3.6.2).
void check_commit(log_index before, log_index after, log_index first_own, log_index last);

}  // namespace troupe::core
