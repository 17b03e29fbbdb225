// What a load balancer or a supervisor wants to know of a node.
#pragma once

#include <string>

#include "actors/core/timing.h"
#include "actors/protocol/board/metrics.h"

namespace troupe::monitoring {

// For how long each part of a node has had work and finished none (stall_detector.h).
struct stalls {
  duration server{};  // its thread also serves all sockets
  duration machine{};
  duration disk{};
  duration writes{};  // are pending here or committed, and none is applied
};

inline constexpr duration max_ready_stall = std::chrono::seconds(3);
inline constexpr stalls unready_after = {max_ready_stall, max_ready_stall, max_ready_stall,
                                         max_ready_stall};
// A restart costs more than a detour of clients. It does not help writes that wait for other nodes.
inline constexpr stalls unhealthy_after = {std::chrono::seconds(10), core::timing::slowest_disk,
                                           core::timing::slowest_disk, duration::max()};
// Describes the first stall that has reached its limit; empty if none has.
std::string stall_beyond(const stalls& limits, const stalls& stalled);

// Why the node should be replaced or restarted; empty if it is well. A node that starts is well.
std::string illness(const metrics& m, const stalls& stalled, duration longest_command = {});
// Why clients had better ask another node; empty if this one can serve them.
std::string hindrance(const metrics& m, const stalls& stalled, instant now,
                      const core::timing& timing);

}  // namespace troupe::monitoring
