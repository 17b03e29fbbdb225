// Checks that a node can listen at its addresses, before the node writes anything: a new data
// directory keeps the addresses that it was created with.
#pragma once

#include <vector>

#include "absl/status/status.h"
#include "tools/node/options.h"

namespace troupe::tools {

// Listens on every port of all nodes at once, and closes them again. With --check, the ports of the
// running node count as free. kUnavailable: a later start may succeed.
absl::Status check_ports(const std::vector<node_flags>& nodes);

}  // namespace troupe::tools
