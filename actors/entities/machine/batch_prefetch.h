// Reads the records that a batch needs from the disk together, which costs less than one by one.
#pragma once

#include "actors/entities/replica/shard_store.h"

namespace troupe::entity_detail {

// For the commands that a leader evaluates, and for those that a replica applies.
void prefetch_for_requests(const shard_store& store, frames_view commands);
void prefetch_for_outcomes(const shard_store& store, frames_view commands);

}  // namespace troupe::entity_detail
