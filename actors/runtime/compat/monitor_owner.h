// A monitor that ends with the actor that has set it.
#pragma once

#include "caf/actor.hpp"
#include "caf/actor_cast.hpp"

namespace troupe::compat {

// For an owner that may outlive many such as `self`. With a plain monitor, CAF keeps the memory of
// each of them until the owner exits.
void monitor_owner(auto* self, const auto& owner) {
  self->monitor(owner);
  self->attach_functor([self, address = owner.address()] {
    if (const auto running = caf::actor_cast<caf::actor>(address)) self->demonitor(running);
  });
}

}  // namespace troupe::compat
