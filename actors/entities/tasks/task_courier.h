// The task_courier actor: while this node leads a shard, it offers the due tasks to the host's
// task_runner, and logs how each attempt begins and ends. The log has the backoffs, so the next
// leader goes on with them.
//
// When the leadership ends, the courier stays for the attempts that run, also for those that have
// timed out. It tells the next leader that they go on, and sends it their results.
#pragma once

#include <memory>

#include "actors/entities/program/shard_program.h"
#include "actors/entities/replica/entity_metrics.h"
#include "actors/raft.h"

namespace troupe::entity_detail {

// As attach_couriers. The node's other_groups_of_host must have the `workers`. Does nothing if the
// program has no tasks.
void attach_task_courier(raft node, const shard_program& program,
                         std::shared_ptr<entity_metrics> metrics = nullptr);

}  // namespace troupe::entity_detail
