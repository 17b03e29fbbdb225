// Entities in two shards that pay each other: at once or by a timer, with handlers that throw, and
// with refunds. The handlers draw random numbers, and each release has other rules. Whatever the
// faults are, each account ends with exactly what the answers have said, and a listing has each
// account once.
//
// Some payments wait for a task, whose worker fails and hangs. Some are sent twice, through two
// handles, with one idempotency key. A reader of the feed loses pages and pauses, and must end
// equal to the entities.
//
// Each change of a balance leaves a row, and each read of a balance checks that the rows fit the
// state. Some replicas are on disks that fail (entity_stores.h), which no caller may notice.
//
// In half of the seeds the hosts manage themselves. In most they get good and faulty releases at
// random. No good release may halt, and no shard may move to a host with a faulty one.
//
// In a fifth of the seeds the accounts are in shards beside the cluster, which are saved and
// restored again and again (side_shards.h).
#pragma once

#include <memory>

#include "testing/simulator/guests.h"

namespace troupe::sim {

std::unique_ptr<guests> entity_payments();

}  // namespace troupe::sim
