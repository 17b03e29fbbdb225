// The cluster under test: N nodes in this process, with or without loopback TCP between them, and
// with their logs in memory or on disk.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/raft.h"
#include "tools/bench/actors.h"

namespace troupe::bench {

struct cluster_options {
  size_t members = 3;
  bool tcp = false;      // each node has its own actor system, and they talk over loopback TCP
  std::string disk_dir;  // the durable engine keeps its data below it; empty: in memory
  size_t threads = 0;    // of each scheduler; 0: one for each core
  bool tuned = true;     // false: CAF's default scheduler and settings
  bool typed = false;    // each node has a replicated actor in place of a plain machine
};

class cluster {
 public:
  // When this returns, the cluster has a leader and serves.
  static absl::StatusOr<std::unique_ptr<cluster>> start(const cluster_options& options);
  virtual ~cluster() = default;

  // The node that leads.
  virtual raft& leader() = 0;
  // Its replicated actor, with `typed`.
  virtual const replicated<put_counter>& actor() = 0;
};

}  // namespace troupe::bench
