// Erases the entities that have had no write for their type's `erase_after_last_write`.
//
// An entity stores no time, only the number of its last change. Now and then the leader logs which
// number the table has reached. When such a mark is old enough, so are all changes up to it. So a
// write costs no timer, and a release may add or change the option for existing entities too.
#pragma once

#include "actors/entities/leader/outcome_maker.h"

namespace troupe::entity_detail {

// As machine::due.
log_time next_expiry_step(const shard_store& store);
// It must come before all handlers of the evaluation.
void add_expiry_step(outcome_maker& maker);

}  // namespace troupe::entity_detail
