// The settings that a node is started with; named as in openraft where openraft has them.
#pragma once

#include <set>

#include <absl/status/status.h>

#include "core/compaction.h"
#include "core/progress.h"
#include "core/timing.h"
#include "core/vote_order.h"
#include "spans.h"

namespace troupe {

// How long a session (exactly_once.h) or a replicated actor retries a request.
inline constexpr duration default_request_timeout = std::chrono::seconds(30);

// Bounds of one leadership.
struct leader_limits {
  byte_count batch = MiB(1);  // a batch is sealed when it reaches this size
  // Writes that are not applied and reads that are not confirmed; beyond it clients get `busy`.
  byte_count under_way = MiB(256);
  size_t rounds = 2;  // with so many batches under way, further proposals gather
  core::flow_limits replication;
  // A node may become a voter or the leader when it lacks at most this many entries.
  uint64_t caught_up_within = 5000;
  // A read under the lease is linearizable as long as no clock in the cluster runs more than this
  // many times as fast as another.
  double clock_drift = 1.1;
};

// What the groups of a host (group_host.h) divide among them. Each has a small share in any case.
struct host_budgets {
  // For requests and entries in flight: at least 256 KiB for each group that is awake.
  byte_count memory = MiB(256);
  // For logs. A group makes a snapshot when it has used its share, which is at least 1 MiB.
  byte_count log_space = MiB(4096);
};

struct node_config {
  core::timing timing;
  core::vote_mode mode = core::vote_mode::advanced;
  leader_limits limits;
  core::compaction compaction;  // of log and snapshots, where the node keeps snapshots
  bool elections = true;        // starts elections by itself; switched by raft::enable_elections
  bool heartbeats = true;       // sends heartbeats as leader; switched by raft::enable_heartbeats
  bool leader_restore = true;   // a sole member resumes leading after a restart, unelected
  // Bytes of the log, and of the snapshot, that are verified each second, for ever; 0: none.
  byte_count scrub = MiB(1);
  // The cluster switches to a new machine version or cluster version as soon as all members support
  // it. If any member says false, only `switch_version` does, and until then nodes can be rolled
  // back.
  bool auto_upgrade = true;
  // How often this node, as leader, has the members compare the digests of their states; 0: only
  // on `check_states`.
  duration check_interval = std::chrono::hours(1);
  tracing_options tracing = {};
  // For a committed command that kills its machine at every start. With `log_each_entry` the node
  // logs each index before it applies the entry. The machine never gets `skip_entries`, which must
  // be the same on all members, and stay until each has a later snapshot.
  bool log_each_entry = false;
  std::set<log_index> skip_entries = {};
  // Where the program serves its own clients. The node only tells it in its status, so that any
  // member can direct a client to the leader.
  std::string client_address = {};
  // For how long the machine may work on one command or query, such as a script. The leader waits
  // so much longer before it takes its machine for stalled, and transfers the leadership. A request
  // counts as hung after hang_timeout().
  duration longest_command{0};
  // Of a host: when its entities, timers and calls take this much memory, the shards that it leads
  // refuse to grow. 0: a third of what the machine, cgroup and rlimits allow the process.
  byte_count entity_memory = {};
  // A replay may give other results than before for the entries up to here. Otherwise the node
  // exits.
  log_index accept_replay = {};
  // For how long shutdown() waits for a last snapshot, which spares the next start its replay; 0:
  // it takes none.
  duration stop_snapshot_timeout = std::chrono::seconds(10);
  // After SIGTERM, run_until_stopped serves for this long, so that load balancers can follow.
  duration stop_delay = {};
  // After that, a host waits at most this long until all groups keep their quorum without it.
  duration stop_quorum_timeout = {};
  // With an empty directory, the options of this node would found a cluster without any other node.
  // Such a node adds no member, so a lost disk cannot lead to a second cluster. start_member and
  // start_group_host set it.
  bool founds_alone = false;
};

inline duration hang_timeout(const node_config& config) {
  return std::chrono::seconds(10) + 2 * config.longest_command;
}

// Whether a node can run with this config. The error is kInvalidArgument with one line, "NAME:
// why". NAME is the first field that is wrong; the flags of //tools:node have the same names.
absl::Status check(const node_config& config);

}  // namespace troupe
