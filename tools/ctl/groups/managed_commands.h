// Commands for hosts that manage themselves (tools/docs/hosts.md).
#pragma once

#include <span>

#include "tools/ctl/common/command.h"
#include "troupe/proto/host.pb.h"

namespace troupe::tools {

std::span<const command> managed_commands();

// `listed` is a host's list of the system group.
// Marks the host as drained, and waits while the planner moves its replicas away.
command_result drain_managed_host(session& s, const proto::HostReply& listed, node_id host);

}  // namespace troupe::tools
