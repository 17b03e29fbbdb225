// Finds the tasks that a worker takes, among those of a program's entities.
#pragma once

#include <memory>
#include <type_traits>
#include <utility>

#include "task_worker.h"

namespace troupe::entity_detail {

template <class Worker, class T>
concept has_task_method = requires {
  &reflection_hooks::task_method<Worker, T>::function;
};
template <class Worker, class T>
concept takes_task = has_task_method<Worker, T> || task_function<Worker, T>;

// Calls `take(types<T>(), function)` for each such task `T`. Two entities may share a task, which
// then comes twice.
template <class... Es, class Worker>
void for_each_task_of(Worker worker, auto take) {
  const auto shared = std::make_shared<const Worker>(std::move(worker));
  const auto offer = [&]<class T>(types<T> task) {
    if constexpr (has_task_method<Worker, T>)
      take(task, reflection_hooks::task_method<Worker, T>::function(shared));
    else if constexpr (std::invocable<const Worker&, T, const task_context&>)
      take(task, [shared](T t, const task_context& c) { return (*shared)(std::move(t), c); });
    else if constexpr (std::invocable<const Worker&, T>)
      take(task, [shared](T t) { return (*shared)(std::move(t)); });
  };
  [&]<class... Ts>(types<Ts...> /*all*/) {
    static_assert((takes_task<Worker, Ts> || ...),
                  "this worker takes none of the program's tasks: name its type in `workers`, or "
                  "let it be a function that takes a type of `tasks` and is not `mutable`");
    (offer(types<Ts>()), ...);
  }((types<>() + ... + tasks_of<Es>()));
}

}  // namespace troupe::entity_detail
