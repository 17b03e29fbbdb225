// Erases a run when its result has been kept for long enough.
//
// Timers follow log time, and the retention served time. So after an outage the timer comes too
// early, and is set again for the rest.
#pragma once

#include "actors/entities/replica/entity_write.h"
#include "actors/entities/workflows/workflow_messages.h"

namespace troupe::entity_detail {

// Sets the timer that erases the run, and returns its id.
uint64_t keep_result_for(entity_write& write, uint64_t ms);
// How much of the `whole` retention is left when that timer fires.
uint64_t retention_left(const entity_write& write, const workflow_timer& erase, uint64_t whole);

}  // namespace troupe::entity_detail
