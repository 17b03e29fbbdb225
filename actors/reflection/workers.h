// A method of a worker as the function of its task.
#pragma once

#include <memory>

#include "methods.h"

namespace troupe {

template <class Worker, std::meta::info F>
  requires std::derived_from<Worker, typename[:parent_of(F):]>
struct reflection_hooks::task_method<Worker, reflection_detail::method<F>> {
  static auto function(std::shared_ptr<const Worker> worker) {
    static_assert(is_const(F) || is_static_member(F),
                  reflection_detail::about(F, "runs on many threads at once, so it must be `const`"));
    return [worker = std::move(worker)](const reflection_detail::method<F>& task,
                                        [[maybe_unused]] const task_context& context) {
      // The cast only spares a worker with that mistake a second error.
      auto& object = const_cast<Worker&>(*worker);
      if constexpr (reflection_detail::given_type_of(F) == ^^task_context)
        return reflection_detail::invoke(object, task, context);
      else
        return reflection_detail::invoke(object, task);
    };
  }
};

}  // namespace troupe
