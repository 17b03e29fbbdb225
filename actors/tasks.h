// Tasks: work that an entity hands to an ordinary actor, such as a payment or a mail.
// tools/docs/tasks.md is the manual.
//
//   struct charge {
//     using result = std::string;
//     int64_t cents = 0;
//   };
//   fx.run(charge{5});                          // in an entity with `using tasks = types<charge>`
//   troupe::serve_tasks<charge>(host, worker);  // at each host
#pragma once

#include "entities/outside/task_worker.h"
#include "entity.h"

namespace troupe {
namespace entity_detail {
absl::Status add_worker(const group_host& host, task_worker worker);
}

// The shards that this host leads send their tasks to `worker`, as requests `(std::string id, T)`.
// It responds with a `T::result`, or with nothing if `T` declares none. After an error or a timeout
// it gets the task again, with the same id.
//
// A later call replaces the worker and the options. The host keeps the worker until it stops.
// kInvalidArgument for a wrong option, or if no entity of the host lists `T`.
template <class T, class Handle>
absl::Status serve_tasks(const group_host& host, const Handle& worker,
                         const task_options& options = {}) {
  return entity_detail::add_worker(
      host, entity_detail::task_worker::of<T>(caf::actor_cast<caf::actor>(worker), options));
}

}  // namespace troupe
