// Redis clients in a simulation: the real gateways serve them, and the real key-value machine is
// the guest in that of the simulation.
#pragma once

#include "testing/simulator/guests.h"

namespace troupe::sim {

std::unique_ptr<guests> redis_clients();

}  // namespace troupe::sim
