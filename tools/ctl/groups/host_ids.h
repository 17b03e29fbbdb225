// Lets an address stand wherever a command takes the id of a host or node.
#pragma once

#include <string>
#include <vector>

#include "tools/ctl/common/command.h"

namespace troupe::tools {

// The positions in `line` that have HOST:PORT where the synopsis has an id.
std::vector<size_t> addresses_for_ids(words line, const command& given);
absl::StatusOr<node_id> id_at(session& s, const std::string& address);

}  // namespace troupe::tools
