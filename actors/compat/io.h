// CAF's I/O module.
#pragma once

#include <cstddef>
#include <string_view>
#include <type_traits>
#include <vector>

#include "actors/compat/version.h"
#include "caf/fwd.hpp"

namespace troupe::compat {

// Whether CAF's own broker can stand in for a released node in a test.
inline constexpr bool broker_speaks_basp_3 = !is_caf_1;

// What a broker reads and writes.
using byte_buffer = std::vector<std::conditional_t<is_caf_1, std::byte, char>>;

inline std::string_view view_of(const byte_buffer& bytes) {
  return {static_cast<const char*>(static_cast<const void*>(bytes.data())), bytes.size()};
}

// A middleman that the program loads itself wins, before or after this call.
void load_middleman(caf::actor_system_config& config);

// Runs quick actors (actor.h) in the thread of the sockets. On CAF 0.17 it replaces the scheduler.
//
//   CAF alone   socket ─► event loop ═wake═► server, leader ═wake═► event loop ─► socket
//   here        socket ─► event loop: server, leader ─► socket
//
// To wake another thread often costs more than all that it has to do. So quick actors run where
// their mail from the network is, and their mail from other threads, such as the log store's, comes
// there too.
void run_quick_actors_in_loop(caf::actor_system_config& config);

}  // namespace troupe::compat
