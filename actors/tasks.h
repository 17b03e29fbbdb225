// Tasks: work that an entity hands to a plain function, such as a payment or a mail.
// tools/docs/reference/tasks.md is the manual.
//
//   struct charge {
//     using result = std::string;
//     int64_t cents = 0;
//   };
//   fx.run(charge{5});  // in an entity with `using tasks = types<charge>`
//   troupe::serve_tasks<charge>(host, [](const charge& t) { return ask_bank(t); });  // at each
//   host
#pragma once

#include "entities/tasks/task_worker.h"
#include "entity.h"

namespace troupe {
namespace entity_detail {
absl::Status add_worker(const group_host& host, task_worker worker);

template <class Worker>
concept is_callable = std::is_function_v<std::remove_pointer_t<Worker>> ||(
    std::is_class_v<Worker> && !requires(const Worker& worker) { worker.get(); } &&
    !requires(const Worker& worker) { worker->address(); });
}  // namespace entity_detail

// The shards that this host leads give their tasks of the type `T` to `function`, which takes a
// `const T&` and perhaps a `const task_context&`. It may block and throw, and runs on up to
// `options.threads` threads at once. It returns a `T::result`, or nothing if `T` declares none,
// perhaps in a `caf::expected`. After an error or a timeout it gets the task again, with the same
// id.
//
// A later call replaces the worker and the options. The host keeps the worker until it stops.
// kInvalidArgument for a wrong option, or if no entity of the host lists `T`.
template <class T, entity_detail::task_function<T> Function>
absl::Status serve_tasks(const group_host& host, Function function,
                         const task_options& options = {}) {
  if constexpr (std::is_pointer_v<Function> || codec::is_a<Function, std::function>)
    if (function == nullptr) return absl::InvalidArgumentError("the function is empty");
  return entity_detail::add_worker(
      host, entity_detail::task_worker::of_function<T>(std::move(function), options));
}

// The same for an actor, which gets requests `(std::string id, T)`.
template <class T, class Handle>
requires(!entity_detail::task_function<std::decay_t<Handle>, T>)  //
    absl::Status
    serve_tasks(const group_host& host, const Handle& worker, const task_options& options = {}) {
  if constexpr (entity_detail::is_callable<std::decay_t<Handle>>) {
    static_assert(codec::refuse<entity_detail::wrong_task_function<T, std::decay_t<Handle>>>);
    return {};
  } else {
    return entity_detail::add_worker(
        host, entity_detail::task_worker::of<T>(caf::actor_cast<caf::actor>(worker), options));
  }
}

}  // namespace troupe
