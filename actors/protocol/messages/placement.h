// Spawns an actor on the threads that its `placement` names.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "actors/protocol/messages/as_actor.h"
#include "actors/runtime/thread_pool.h"
#include "caf/spawn_options.hpp"

namespace troupe {

// A pool whose threads the system waits for when it ends. Null if the system has no threads.
std::shared_ptr<runtime::thread_pool> pool_of(caf::actor_system& system, size_t threads,
                                              std::string name = "troupe.pool");

// Gives a thread of its own as a pool of one. Actors that start while the node runs need that: at
// the limit of threads a pool waits, while CAF throws, and then never lets its system end.
placement as_pool(caf::actor_system& system, placement where);

template <class Class>
class pooled_actor final : public basic_actor<Class, runtime::pooled<caf_base<Class>>> {
 public:
  pooled_actor(caf::actor_config& config, std::shared_ptr<runtime::thread_pool> pool,
               typename Class::options o)
      : basic_actor<Class, runtime::pooled<caf_base<Class>>>(config, std::move(pool)),
        options_(std::move(o)) {}

  typename caf_base<Class>::behavior_type make_behavior() override {
    return this->begin(std::move(options_));
  }

 private:
  typename Class::options options_;
};

// `parent` is an actor or the system.
template <class Class, caf::spawn_options Flags = caf::no_spawn_options, class Parent>
typename Class::handle spawn_at(Parent& parent, const placement& where, typename Class::options o) {
  if (where.pool)
    return parent.template spawn<pooled_actor<Class>, Flags>(where.pool, std::move(o));
  if (where.own_thread)
    return parent.template spawn<Flags + caf::detached>(as_actor<Class>, std::move(o));
  return parent.template spawn<Flags>(as_actor<Class>, std::move(o));
}

}  // namespace troupe
