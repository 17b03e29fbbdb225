// The task_courier actor: while this node leads a shard, it gives the due tasks to their workers,
// and logs how each attempt has ended. The log has the backoffs, so the next leader goes on with
// them.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>

#include "actors/entities/outside/task_worker.h"
#include "actors/entities/program/shard_program.h"
#include "actors/entities/replica/entity_metrics.h"
#include "actors/raft.h"

namespace troupe::entity_detail {

// The workers of one host, by the types of their tasks. Thread safe.
class task_workers {
 public:
  // Returns whether there was no worker before.
  bool add(task_worker worker);
  std::optional<task_worker> find(type_hash task) const;
  void clear();

 private:
  mutable std::mutex mutex_;
  std::map<type_hash, task_worker> all_;
};

// As attach_couriers. Does nothing if the program has no tasks.
void attach_task_courier(raft node, const shard_program& program,
                         std::shared_ptr<const task_workers> workers,
                         std::shared_ptr<entity_metrics> metrics = nullptr);

}  // namespace troupe::entity_detail
