// Commands for hosts that manage themselves (tools/docs/reference/hosts.md).
#pragma once

#include <span>

#include "tools/ctl/common/command.h"
#include "troupe/proto/host.pb.h"

namespace troupe::tools {

std::span<const command> managed_commands();

// Marks the host as drained, and waits while the planner moves its replicas away.
absl::Status drain_managed_host(session& s, node_id host);
// `init` at a host that waits for a cluster.
command_result init_hosts(session& s);

}  // namespace troupe::tools
