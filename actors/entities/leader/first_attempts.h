// Begins the first attempts of tasks in the commit that adds them or makes room for them, which
// saves each task a commit of its own.
#pragma once

#include "actors/entities/leader/outcome_maker.h"

namespace troupe::entity_detail {

// Call it before the last entry of an evaluation is finished.
void begin_first_attempts(outcome_maker& maker, const attempt_offer& offer);

}  // namespace troupe::entity_detail
