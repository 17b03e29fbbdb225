// Entities in two shards that pay each other: at once or by a timer, with handlers that throw, and
// with refunds. Whatever the faults are, each account ends with exactly what the accepted payments
// leave in it, and a listing has each account once.
//
// In half of the seeds the hosts manage themselves. In most they get good and faulty releases at
// random. No good release may halt, and no shard may move to a host with a faulty one.
#pragma once

#include <memory>

#include "testing/simulator/guests.h"

namespace troupe::sim {

std::unique_ptr<guests> entity_payments();

}  // namespace troupe::sim
