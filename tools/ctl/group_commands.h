// Commands for hosts of groups (tools/docs/groups.md).
#pragma once

#include <span>
#include <string>

#include "tools/ctl/command.h"

namespace troupe::tools {

std::span<const command> group_commands();

// The node that a command of another kind is for: `asked` itself, or with a `group`, a host that
// has a replica of it.
absl::StatusOr<remote_node> node_for(const std::string& group, remote_node asked, duration timeout);

}  // namespace troupe::tools
