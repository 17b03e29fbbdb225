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

// Each of Troupe's actors calls this when it starts. An exception that ends it is logged.
void manage(caf::scheduled_actor* self);

// Whether an actor has exited because of an exception.
bool is_exception(const caf::error& reason);
// If an exception ends `part`, its owner exits with the same reason. A server then fails its node.
// Unlike a link, this passes on no other exit, and nothing from the owner to the part.
void escalate(const caf::actor& part, caf::actor_addr owner);

// The system waits for the end of the result, as for that of an actor.
std::shared_ptr<void> hold(caf::actor_system& system);

// Whether the system waits for Troupe's actors. Only one of those, or a holder, may ask.
bool is_ending(caf::actor_system& system);

// The actor gets an exit message when the system ends.
void stop_at_exit(const caf::actor& actor);

}  // namespace troupe::lifetime
