// Tells the run of a workflow what an operator or a worker has done to it, past its handlers.
#pragma once

#include <string>

#include "actors/entities/leader/outcome_maker.h"
#include "actors/entities/workflows/workflow_messages.h"

namespace troupe::entity_detail {

// Returns why the run has refused it, or nothing. For an entity that is no run it does nothing.
std::string notify_run(outcome_maker& maker, const entity_id& run, const workflow_timer& notice);

}  // namespace troupe::entity_detail
