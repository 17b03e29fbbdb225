// The whole `main` of a service. tools/docs/reference/plain-structs.md is the manual.
//
//   int main(int argc, char** argv) { return troupe::serve<counter>(argc, argv); }
#pragma once

#include <concepts>
#include <functional>
#include <utility>

#include "entities/tasks/worker_tasks.h"
#include "entity.h"
#include "tasks.h"

namespace troupe {
namespace entity_detail {

int run_service(int argc, char** argv, const actor_description& what, size_t shards,
                const std::function<void(const group_host&)>& add_workers);

template <class Worker>
task_options options_of_worker([[maybe_unused]] const Worker& worker) {
  if constexpr (requires { task_options{worker.options}; }) return worker.options;
  return {};
}

// The braces rule out a worker that takes any type.
template <class Given>
auto worker_from(Given given, [[maybe_unused]] const group_host& host) {
  if constexpr (requires { given({host}); })
    return given(host);
  else
    return given;
}
template <class Given>
using worker_of = decltype(worker_from(std::declval<Given>(), std::declval<const group_host&>()));

template <class... Es, class Worker>
void add_workers(const group_host& host, Worker worker) {
  const auto options = options_of_worker(worker);
  for_each_task_of<Es...>(std::move(worker), [&]<class T>(types<T> /*task*/, auto function) {
    const auto served = serve_tasks<T>(host, std::move(function), options);
    if (!served.ok()) exit_without_start(served);
  });
}

// The compiler names the task in its error.
template <class Task, class... Workers>
void check_workers_of() {
  constexpr bool has_one = (0 + ... + int{takes_task<Workers, Task>}) == 1;
  if constexpr (reflection_hooks::is_method<Task> && !has_one)
    Task::troupe_refuse_without_worker();
  else
    static_assert(has_one, "pass `serve` exactly one worker for this task");
}
template <class... Workers, class... Tasks>
void check_workers(types<Tasks...> /*all*/) {
  (check_workers_of<Tasks, Workers...>(), ...);
}

}  // namespace entity_detail

// Runs a host of the entities `Es` with the options of the command line, until SIGTERM or SIGINT.
// Without options it is a cluster of one on loopback, and prints how to call it.
//
// Each of `workers` is a function as for serve_tasks, or with reflect.h an object whose methods are
// tasks. Its member `options`, if it has one, is their task_options. It may also be a function that
// takes the `const group_host&` and returns the worker, which can so get an entity_client.
template <class... Es, class... Workers>
int serve(int argc, char** argv, Workers... workers) {
  if constexpr ((entity_detail::has_function<Es> || ...)) {
    static_assert(!(entity_detail::has_function<Es> || ...),
                  "this struct is the input of a workflow: list it as `troupe::workflow<W>`");
    return 0;
  } else {
    entity_detail::check_workers<entity_detail::worker_of<Workers>...>(
        (types<>() + ... + tasks_of<Es>()));
    return entity_detail::run_service(
        argc, argv, entity_detail::shard_description<Es...>(), entity_detail::shard<Es...>::count,
        [&]([[maybe_unused]] const group_host& host) {
          (entity_detail::add_workers<Es...>(host,
                                             entity_detail::worker_from(std::move(workers), host)),
           ...);
        });
  }
}

}  // namespace troupe
