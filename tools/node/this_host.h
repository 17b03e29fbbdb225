// Which addresses are this host's.
#pragma once

#include <map>
#include <set>
#include <string>

#include "absl/status/statusor.h"
#include "actors/network/dialer.h"

namespace troupe::tools {

// The members that are on this host: the one with its host name, else all with one of its IP
// addresses. kUnavailable: none was found, and the resolver failed for some.
absl::StatusOr<std::set<node_id>> members_on_this_host(const std::map<node_id, endpoint>& members);

}  // namespace troupe::tools
