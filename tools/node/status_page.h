// The pages of a node over HTTP, as its flags want them.
#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "actors/raft.h"
#include "tools/gateway/traffic.h"
#include "tools/http/server.h"
#include "tools/http/stall_detector.h"
#include "tools/node/options.h"

namespace troupe::tools {

// Where the node keeps its state, for STATUS.
std::string machine_name(const node_flags& flags);

// Prints where the pages are. Null: there are none, because nobody wants them, or because the ports
// of the default address are taken.
absl::StatusOr<std::unique_ptr<http::server>> serve_pages(
    const node_flags& flags, raft& node, std::shared_ptr<const shown_traffic> traffic,
    std::shared_ptr<const http::stall_detector> stalled, std::function<bool()> accepts_clients);

}  // namespace troupe::tools
