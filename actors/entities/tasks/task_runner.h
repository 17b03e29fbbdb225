// The task_runner actor: one on each host. It shares the workers among the couriers of all shards,
// gives a worker no more than it can begin, and times each attempt from then.
#pragma once

#include <memory>

#include "actors/hosts/worker_board.h"
#include "caf/fwd.hpp"

namespace troupe::entity_detail {

// Starts it at the first call. Null once the host has exited.
caf::actor task_runner_of(caf::actor_system& system, const std::shared_ptr<worker_board>& board);

}  // namespace troupe::entity_detail
