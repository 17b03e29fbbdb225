// The cluster under test with `--groups`: hosts in this process, each with a replica of each group.
#pragma once

#include "tools/bench/cluster.h"

namespace troupe::bench {

// When this returns, all groups serve, and their leaders are spread over the hosts.
absl::StatusOr<std::unique_ptr<cluster>> start_hosts(const cluster_options& options);

}  // namespace troupe::bench
