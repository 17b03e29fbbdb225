// The manager actor, by which a host takes part in managing the cluster. It has the system group
// created. While the host leads that, it surveys the hosts, plans, starts moves, and tells all
// hosts.
#pragma once

#include "actors/hosts/placement/host_parts.h"

namespace troupe::planning {

// It exits with the host.
void start_manager(const host_parts& host);

}  // namespace troupe::planning
