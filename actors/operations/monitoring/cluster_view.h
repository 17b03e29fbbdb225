// What the status page shows: every member of the cluster, as far as this node reaches it.
#pragma once

#include <functional>
#include <string>

#include "actors/raft.h"

namespace troupe::monitoring {

// The function returns one JSON object, to any thread. Members that do not answer soon have no
// status in it, but when they were last seen, if that is known. However many pages are open, the
// members are asked twice a second at most.
std::function<std::string()> view_cluster(const raft& node, std::string machine);

// As status_json(), without the texts that may have a key or an error of the program.
std::string public_status_json(status s, const std::string& machine);

}  // namespace troupe::monitoring
