// The pages of a node over HTTP, as its flags want them.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "actors/raft.h"
#include "tools/node/gateway/traffic.h"
#include "tools/node/options.h"

namespace troupe::tools {

// Where the node keeps its state, for STATUS.
std::string machine_name(const node_flags& flags);

// Prints where the pages are. It is no error if the ports of the default address are taken.
absl::Status serve_pages(const node_flags& flags, const raft& node,
                         std::shared_ptr<const shown_traffic> traffic,
                         std::function<bool()> accepts_clients);

}  // namespace troupe::tools
