// A replicated actor in the simulation, and its callers. Whatever the faults are:
//
// - no caller gets an error, and each request takes effect once, in its sender's order;
// - each timer fires once, and its output is delivered, always under the same id;
// - no two nodes are between `start` and `stop` of raft::while_leading, and fencing tokens grow.
#pragma once

#include <memory>

#include "testing/simulator/guests.h"

namespace troupe::sim {

std::unique_ptr<guests> bank_customers();

}  // namespace troupe::sim
