// The state machine of the system group. It has what no survey of the hosts can tell: which hosts
// there should be, which are drained, and whether moves are paused.
#pragma once

#include "actors/hosts/group_kind.h"
#include "troupe/proto/host.pb.h"

namespace troupe::planning {

// They decide what is applied, so all versions must have the same numbers.
inline constexpr size_t max_zone_bytes = 128, max_address_bytes = 512;
inline constexpr int max_hosts = 4096;

// A command that is past those limits, or names an unknown host, changes nothing.
void apply(const proto::DirectoryCommand& command, proto::HostDirectory& to);
// Null if the directory lacks it.
const proto::HostDirectory::Host* find_host(const proto::HostDirectory& directory, node_id id);
bool is_drained(const proto::HostDirectory& directory, node_id id);

group_kind directory_kind();

}  // namespace troupe::planning
