// Frees the rows of erased sets (replica/row_tables.h), a few in each evaluation.
#pragma once

#include <string>

#include "actors/entities/leader/outcome_maker.h"

namespace troupe::entity_detail {

bool has_erased_rows(const shard_store& store);
// Call it at most once in an evaluation. `from` is what it has returned the last time, if anything.
std::string purge_some_rows(outcome_maker& maker, const std::string& from);

}  // namespace troupe::entity_detail
