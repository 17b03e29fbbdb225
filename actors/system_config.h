// What the config of an actor system needs for nodes that talk over TCP (remote.h).
#pragma once

#include "actors/core/timing.h"
#include "caf/fwd.hpp"

namespace troupe {

// Does what `prepare` (node.h) does, and loads CAF's middleman unless the program loads one, before
// or after this call. It changes no setting. `timing` is unused: each node has its own.
void prepare_remote(caf::actor_system_config& config, const core::timing& timing = {});

// For a program whose main work is its nodes. Runs their quick actors in the thread of the
// sockets (runtime/tuned_scheduler.h), and sets CAF's threads, throughput and polling for low
// latency. Later settings override these. On CAF 0.17, a delayed message and a timeout that are due
// at nearly the same time may then arrive in either order.
void tune(caf::actor_system_config& config);

}  // namespace troupe
