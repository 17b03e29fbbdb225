// Commands for hosts of groups (tools/docs/layers/groups.md).
#pragma once

#include <span>
#include <string>

#include "actors/hosts/group_admin.h"
#include "tools/ctl/common/command.h"

namespace troupe::tools {

std::span<const command> group_commands();

// `group` empty: all of them. From then on `host` keeps to the cluster that has answered.
absl::StatusOr<proto::HostReply> list_at(remote_node& host, const std::string& group,
                                         duration timeout);
// Reaches hosts as `first` was reached, which must outlive the result.
group_admin::caller caller_by(const remote_node& first);
absl::StatusOr<host_addresses> hosts_known_to(remote_node& host, duration timeout);
// Prints how a change has ended.
exit_code report_change(const session& s, const absl::Status& status);

// The node that a command of another kind is for: `asked` itself, or with a `group`, a host that
// has a replica of it.
absl::StatusOr<remote_node> node_for(const std::string& group, remote_node asked, duration timeout);

}  // namespace troupe::tools
