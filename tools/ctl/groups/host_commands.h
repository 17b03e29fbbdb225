// The commands for all groups of a host at once. Each says on stderr which group it works on, and
// goes on with the others when one fails.
#pragma once

#include <span>
#include <string>

#include "tools/ctl/common/command.h"
#include "tools/ctl/report/host_health.h"

namespace troupe::tools {

// `drain`, `replace-host`, `add-host` and `forget-host`.
std::span<const command> host_commands();
command_result check_all_groups(session& s);
// What the command `line` does at a host without --group; null if it takes only one group. `act` is
// what it does for one group.
absl::StatusOr<action> action_for_all_groups(words line, action act);
// A session with the group's replica on that host, or by default with its leader.
absl::StatusOr<session> session_at(session& s, const all_groups& found, const std::string& group,
                                   node_id host = {});

// Asks each host that the connected one knows.
absl::StatusOr<all_groups> survey_hosts(session& s, const host_addresses& further = {});
// Prints "[3/16] name: what" to stderr.
void show_step(size_t number, size_t count, const std::string& group, const std::string& what);

}  // namespace troupe::tools
