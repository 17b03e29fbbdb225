// A broker that runs together with the quick actors, if the scheduler is the tuned one of CAF
// 0.17.
//
// CAF wakes the event loop at once for a message from another thread. The loop then preempts the
// sender, and sends a packet for the first of the many answers that one sync has released.
#pragma once

#include <thread>
#include <utility>

#include "actors/runtime/compat/actor.h"
#include "actors/runtime/compat/broker.h"

#if !TROUPE_CAF_1
#include "caf/io/network/multiplexer.hpp"
#endif

namespace troupe::runtime {

#if TROUPE_CAF_1

inline bool runs_quick_actors_in_loop(caf::actor_system& system) {
  return compat::loop_for_quick_actors(system) != nullptr;
}

using loop_broker = compat::broker;

#else

bool runs_quick_actors_in_loop(caf::actor_system& system);

class loop_broker : public compat::broker, public compat::quick_actor {
 public:
  using broker::broker;

  using broker::enqueue;
  void enqueue(caf::mailbox_element_ptr mail, compat::context* where) override {
    if (!is_tuned_ || std::this_thread::get_id() == backend().thread_id())
      return broker::enqueue(std::move(mail), where);
    // NOLINTNEXTLINE(bugprone-parent-virtual-call): the parent's is what bypasses the scheduler
    caf::scheduled_actor::enqueue(std::move(mail), nullptr);
  }

 private:
  const bool is_tuned_ = runs_quick_actors_in_loop(home_system());
};

#endif

}  // namespace troupe::runtime
