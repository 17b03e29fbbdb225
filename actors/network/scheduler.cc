#include "actors/network/scheduler.h"

#include <utility>

#include "actors/messages/as_actor.h"
#include "caf/io/middleman.hpp"

namespace troupe {

caf::actor_system::module* scheduler::make(caf::actor_system& system, caf::detail::type_list<>) {
  return new scheduler(system);
}

// Quick actors have exited before the event loop stops (messages/lifetime.h).
void scheduler::start() {
  if (system().has_middleman())
    loop_ = dynamic_cast<caf::io::network::default_multiplexer*>(&system().middleman().backend());
  coordinator::start();
}

void scheduler::enqueue(caf::resumable* job) {
  auto* loop = loop_;
  if (loop == nullptr || dynamic_cast<quick_actor*>(job) == nullptr)
    return coordinator::enqueue(job);
  loop->post([loop, actor = caf::intrusive_ptr<caf::resumable>(job, /*add_ref=*/false)]() mutable {
    loop->resume(std::move(actor));
  });
}

}  // namespace troupe
