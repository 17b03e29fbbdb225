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
// What `health`, `check` and `backup` do at a host without --group.
std::span<const command> commands_for_all_groups();
command_result check_all_groups(session& s);
// At a host without --group: repeats `act`, which is that of the command `line`, for each group
// that it suits. Nothing if the command takes only one group.
std::optional<action> for_each_group(words line, action act);
// A session with the group's replica on that host. 0 is the host of a leader that the group lacks.
absl::StatusOr<session> session_at(session& s, const all_groups& found, const std::string& group,
                                   node_id host);

// Asks each host that the connected one knows.
absl::StatusOr<all_groups> survey_hosts(session& s, const host_addresses& further = {});
// Prints "[3/16] name: what" to stderr.
void show_step(size_t number, size_t count, const std::string& group, const std::string& what);

}  // namespace troupe::tools
