// Keeps a host that is to stop running while its groups need it for their quorum. Kubernetes stops
// a pod of a rollout whether or not others are down.
#pragma once

#include "actors/hosts/placement/host_parts.h"

namespace troupe {

// Blocks until the host may stop, all running hosts are to stop, the host exits, or the time is up.
void await_turn_to_stop(const planning::host_parts& host, duration timeout);

}  // namespace troupe
