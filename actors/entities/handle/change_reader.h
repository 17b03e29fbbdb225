// The actor that answers one read_changes: it asks all shards, and merges their pages. The shards
// keep nothing for a reader.
#pragma once

#include "actors/entities/handle/changes.h"
#include "caf/actor.hpp"

namespace troupe::entity_detail {

caf::actor spawn_change_reader(const caf::actor& front, size_t shards, const feed_type& type);

}  // namespace troupe::entity_detail
