// What `host_config` and `tune` change in CAF's scheduler.
#pragma once

#include "caf/fwd.hpp"

namespace troupe::runtime {

// Runs quick actors (compat/actor.h) in the thread of their sockets. On CAF 0.17 it replaces the
// scheduler, and each strand (strands.h) has such an event loop.
//
//   CAF alone   socket ─► event loop ═wake═► server, leader ═wake═► event loop ─► socket
//   here        socket ─► event loop: server, leader ─► socket
//
// To wake another thread often costs more than all that it has to do. So quick actors run where
// their mail from the network is, and their mail from other threads, such as the log store's, comes
// there too.
void run_quick_actors_in_loop(caf::actor_system_config& config);
// The same, unless the config has chosen a scheduler by the time at which its system starts.
void run_quick_actors_in_loop_by_default(caf::actor_system_config& config);

// Those of all strands but the first, which only a host of groups needs. Call it before any actor
// is spawned in them. It does nothing under another scheduler, or at a second call.
void start_event_loops(caf::actor_system& system);

// Sets CAF's throughput and polling, and not the number of threads. Later settings override these.
void set_low_latency(caf::actor_system_config& config);

}  // namespace troupe::runtime
