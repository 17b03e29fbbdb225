// Access to the state inside an actor, for the simulation only: everything runs in one thread.
#pragma once

#include "actors/protocol/messages/as_actor.h"
#include "caf/abstract_actor.hpp"
#include "caf/actor_cast.hpp"
#include "caf/typed_event_based_actor.hpp"

namespace troupe::sim {

template <class Handle>
bool has_ended(const Handle& h) {
  const auto* a = caf::actor_cast<caf::abstract_actor*>(h);
  return a->getf(caf::abstract_actor::is_terminated_flag);
}

// The object of a handle's actor; null before it has begun and after it has ended.
template <class Class>
Class* inside(const typename Class::handle& h) {
  auto* a = static_cast<actor_of<Class>*>(caf::actor_cast<caf::abstract_actor*>(h));
  return has_ended(h) ? nullptr : a->me.get();
}

}  // namespace troupe::sim
