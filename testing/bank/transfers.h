// The example tools/examples/branches.h on hosts, with two groups that call each other. Whatever
// the faults are, each account ends with exactly what the accepted transfers leave in it.
#pragma once

#include <memory>

#include "testing/simulator/guests.h"

namespace troupe::sim {

std::unique_ptr<guests> bank_transfers();

}  // namespace troupe::sim
