// A method of a worker as the function of its task.
#pragma once

#include <memory>

#include "lists.h"

namespace troupe {
namespace reflection_detail {

// A derived worker, such as the stand-in of a test, may hide the method.
consteval info namesake_in(info worker, info function) {
  for (const info f : handlers_of(dealias(worker)))
    if (identifier_of(f) == identifier_of(function)) return f;
  return function;
}

}  // namespace reflection_detail

template <class Worker, std::meta::info F>
  requires std::derived_from<Worker, typename[:parent_of(F):]>
struct reflection_hooks::task_method<Worker, reflection_detail::method<F>> {
  static constexpr auto own = reflection_detail::namesake_in(^^Worker, F);

  static auto function(std::shared_ptr<const Worker> worker) {
    static_assert(is_const(own) || is_static_member(own),
                  reflection_detail::about(own, "runs on many threads at once, so it must be `const`"));
    return [worker = std::move(worker)](const reflection_detail::method<F>& task,
                                        [[maybe_unused]] const task_context& context) {
      // The cast only spares a worker with that mistake a second error.
      auto& object = const_cast<Worker&>(*worker);
      if constexpr (reflection_detail::given_type_of(own) == ^^task_context)
        return reflection_detail::invoke<own>(object, task, context);
      else
        return reflection_detail::invoke<own>(object, task);
    };
  }
};

}  // namespace troupe
