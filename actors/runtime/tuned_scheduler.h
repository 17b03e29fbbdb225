// What `tune` changes in CAF's scheduler.
#pragma once

#include "caf/fwd.hpp"

namespace troupe::runtime {

// Runs quick actors (compat/actor.h) in the thread of the sockets. On CAF 0.17 it replaces the
// scheduler.
//
//   CAF alone   socket ─► event loop ═wake═► server, leader ═wake═► event loop ─► socket
//   here        socket ─► event loop: server, leader ─► socket
//
// To wake another thread often costs more than all that it has to do. So quick actors run where
// their mail from the network is, and their mail from other threads, such as the log store's, comes
// there too.
void run_quick_actors_in_loop(caf::actor_system_config& config);

}  // namespace troupe::runtime
