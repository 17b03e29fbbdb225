// The steps of shutdown() that a node and a host share.
#pragma once

#include <span>

#include "proto/ids.h"

namespace troupe {

class raft;

// So that the next program need not replay the log. Blocks for at most `timeout`, and
// node_config::stop_snapshot_timeout.
void take_last_snapshots(std::span<raft> nodes, duration timeout);
// How long to wait for their actors: `timeout`, unless one hangs and so will never exit.
duration exit_timeout(std::span<raft> nodes, duration timeout);

}  // namespace troupe
