// The steps of shutdown() that a node and a host share.
#pragma once

#include <functional>
#include <span>

#include "proto/ids.h"

namespace troupe {

class raft;

// Runs first, while the node or host still serves. It is set before any other thread has the
// handle.
struct shutdown_hook {
  std::function<void(duration timeout)> run = [](duration /*timeout*/) {};
};

// So that the next program need not replay the log. Blocks for at most `timeout`, and
// node_config::stop_snapshot_timeout.
void take_last_snapshots(std::span<raft> nodes, duration timeout);
// How long to wait for their actors: `timeout`, unless one hangs and so will never exit.
duration exit_timeout(std::span<raft> nodes, duration timeout);

}  // namespace troupe
