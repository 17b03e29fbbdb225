// The actor that answers one read_changes: it asks all shards, and merges their pages. The shards
// keep nothing for a reader.
#pragma once

#include <vector>

#include "actors/replicated/entities/changes.h"
#include "caf/actor.hpp"

namespace troupe::entity_detail {

// `fronts` has one for each shard.
caf::actor spawn_change_reader(const std::vector<caf::actor>& fronts, const feed_type& type);

}  // namespace troupe::entity_detail
