// Threads that work for an actor system.
#pragma once

#include <thread>
#include <utility>

#include "actors/runtime/compat/version.h"
#include "caf/actor_system.hpp"
#include "caf/detail/set_thread_name.hpp"

#if TROUPE_CAF_1
#include "caf/thread_owner.hpp"
#endif

namespace troupe::compat {

// Calls `run` in a new thread, between the program's thread hooks. `system` must outlive the
// thread. `run` is destroyed after the last hook, so it may hold a token that ensures that.
template <class Run>
std::thread launch_thread(caf::actor_system& system, const char* name, Run run) {
#if TROUPE_CAF_1
  return system.launch_thread(name, caf::thread_owner::other, std::move(run));
#else
  return std::thread([&system, name, body = std::move(run)] {
    caf::detail::set_thread_name(name);
    system.thread_started();
    body();
    system.thread_terminates();
  });
#endif
}

}  // namespace troupe::compat
