// Cancels, retries or erases many runs, or erases many entities, for an operator.
#pragma once

#include <string>

#include "actors/entities/leader/outcome_maker.h"

namespace troupe::entity_detail {

// Returns the command's result.
std::string change_many(outcome_maker& maker, const bulk_change& asked);

}  // namespace troupe::entity_detail
