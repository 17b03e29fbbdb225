// Commands for hosts that manage themselves (tools/docs/hosts.md).
#pragma once

#include <span>

#include "tools/ctl/common/command.h"

namespace troupe::tools {

std::span<const command> managed_commands();

absl::StatusOr<bool> are_hosts_managed(session& s);
// Marks the host as drained, and waits while the planner moves its replicas away.
command_result drain_managed_host(session& s, node_id host);

}  // namespace troupe::tools
