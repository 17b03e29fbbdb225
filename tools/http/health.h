// What a load balancer or a supervisor wants to know of a node.
#pragma once

#include <string>

#include "actors/board/metrics.h"
#include "actors/core/timing.h"

namespace troupe::http {

// For how long each part of a node has had work and finished none (stall_detector.h).
struct stalls {
  duration server{};  // its thread also serves all sockets
  duration machine{};
  duration disk{};
  duration writes{};  // are pending here or committed, and none is applied
};

// Why the node should be replaced or restarted; empty if it is well. A node that starts is well.
std::string illness(const metrics& m, const stalls& stalled);
// Why clients had better ask another node; empty if this one can serve them.
std::string hindrance(const metrics& m, const stalls& stalled, instant now,
                      const core::timing& timing);

}  // namespace troupe::http
