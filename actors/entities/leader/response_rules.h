// Chooses the handler that learns how a call or a task has ended. A failure that no handler takes
// fails the response, which the shard then keeps where `ctl failures` shows it.
#pragma once

#include <optional>

#include "actors/entities/replica/shard_draft.h"

namespace troupe::entity_detail {

// As run_handler.
std::optional<handled_message> run_response(const shard_draft& shard, const addressed_message& m);

}  // namespace troupe::entity_detail
