// The wallets of the tutorial pay each other in two shards, and are so full that many payments are
// refused. Whatever the faults are, they end with every cent that they began with.
//
// In half of the seeds gift cards pay into them too, which have no handler for a refusal. In the
// others an operator runs `fail-calls` again and again.
#pragma once

#include <memory>

#include "testing/simulator/guests.h"

namespace troupe::sim {

std::unique_ptr<guests> wallet_payments();

}  // namespace troupe::sim
