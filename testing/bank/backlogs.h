// Entities in two shards whose handlers take up to 200 ms. They get backlogs of up to minutes:
// calls with and without a handler for the response, many with equal bytes; timers; and writes of
// clients. Leaders are killed within handlers, some again and again within the same one.
//
// - All committed work ends exactly once and in order. Only a timer or response that was running at
//   two kills may be overtaken, and only such a write of a client may be refused. The responses
//   from such a call on may overtake the earlier ones.
// - No call gets an error, since no handler fails.
// - Without faults, reads and the writes of other keys are answered in time while a backlog drains.
// - Work that waits is listed as a failure.
// - An operator helps only in a shard where one piece of work was running at four kills.
#pragma once

#include <memory>

#include "testing/simulator/guests.h"

namespace troupe::sim {

std::unique_ptr<guests> entity_backlogs();

}  // namespace troupe::sim
