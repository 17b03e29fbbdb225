// The cluster under test: N nodes in this process, with or without loopback TCP between them, and
// with their logs in memory or on disk.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/core/compaction.h"
#include "actors/core/timing.h"
#include "actors/network_options.h"
#include "actors/raft.h"
#include "tools/bench/actors.h"

namespace troupe::bench {

struct cluster_options {
  size_t members = 3;
  bool tcp = false;        // each node has its own actor system, and they talk over loopback TCP
  std::string disk_dir;    // the durable engine keeps its data below it; empty: in memory
  size_t threads = 0;      // of each scheduler; 0: one for each core
  bool tuned = true;       // false: CAF's default scheduler and settings
  bool typed = false;      // each node has a replicated actor in place of a plain machine
  size_t group_count = 0;  // each node is a host of so many; 0: plain nodes
  network_options network = {};  // with `tcp`
  core::compaction compaction = {};
  core::timing timing = {};
};

class cluster {
 public:
  // When this returns, the cluster has a leader and serves.
  static absl::StatusOr<std::unique_ptr<cluster>> start(const cluster_options& options);
  virtual ~cluster() = default;

  // Of each group, the node that leads.
  virtual std::vector<raft> leaders() = 0;
  // Their replicated actors, with `typed`.
  virtual std::vector<replicated<put_counter>> actors() = 0;
};

// Counts the commands and keeps nothing else, like the machine of openraft's benchmark.
std::shared_ptr<machine> make_counter();

// An actor system and its config, in the order in which they must live.
struct world {
  struct config_of : caf::actor_system_config {
    explicit config_of(const cluster_options& o);
  };
  explicit world(const cluster_options& o) : config(o), system(config) {}

  config_of config;
  caf::actor_system system;
};

}  // namespace troupe::bench
