// Ties Troupe's actors to the end of their actor system.
//
// The destructor of a system first waits for all actors. A node whose handle is still held, by a
// callback or a static variable, would make it wait for ever. So the system does not count Troupe's
// actors. When the program's own have exited, it stops the nodes and waits for them.
//
// A system without threads of its own, as in the simulation, counts all actors as usual.
#pragma once

#include <memory>

#include "caf/fwd.hpp"

namespace troupe::lifetime {

// Each of Troupe's actors calls this when it starts.
void manage(caf::local_actor* self);

// The system waits for the end of the result, as for that of an actor.
std::shared_ptr<void> hold(caf::actor_system& system);

// The actor gets an exit message when the system ends.
void stop_at_exit(const caf::actor& actor);

}  // namespace troupe::lifetime
