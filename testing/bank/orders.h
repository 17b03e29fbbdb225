// Workflows that reserve two items and charge a card, with cancellations, a worker that fails, and
// releases that insert a step: one carelessly, which stops runs until it is replaced.
//
// Whatever the faults are, stock is conserved, and an order has at most one charge, which stands
// only if it is paid. A waiter gets no older answer than it has had, and the newest in the end.
//
// Journals keep large answers in rows, and some replicas are on disks that fail (entity_stores.h).
#pragma once

#include <memory>

#include "testing/simulator/guests.h"

namespace troupe::sim {

std::unique_ptr<guests> workflow_orders();

}  // namespace troupe::sim
