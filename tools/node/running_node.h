// What /proc tells of the node that runs on a data directory.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

namespace troupe::tools {

// The TCP ports on which it listens. Nothing if its process is hidden from this one: it has another
// user, or is in another container.
std::optional<std::set<uint16_t>> ports_of_running_node(const std::string& data_dir);

}  // namespace troupe::tools
