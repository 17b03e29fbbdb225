// How a process spreads its groups over its cores.
//
//   HTTP threads ─► strand 0: event loop (front, server, leader, links) ─ thread for the machines
//                └► strand 1: …
//
// Each group belongs to one strand. A strand has two busy threads, since a handler that hangs must
// not stop a vote. So there is one strand for two cores.
#pragma once

#include <cstddef>
#include <string_view>

#include "actors/runtime/compat/strand_scope.h"
#include "caf/fwd.hpp"

namespace troupe::runtime {

using compat::strand_scope;

inline constexpr size_t max_threads = 256;
// Each strand has connections of its own to each peer.
inline constexpr size_t max_strands = 16;

// The option `threads`, or else the cores that the process may use.
size_t threads_of(const caf::actor_system_config& config);
// 1 for a system without threads, so that a simulation is the same on any machine.
size_t strands_of(caf::actor_system& system);

// Groups whose names end in consecutive numbers, as those of shards do, take turns.
size_t strand_of_group(std::string_view name, size_t strands);

}  // namespace troupe::runtime
