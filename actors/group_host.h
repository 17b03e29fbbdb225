// Many Raft groups in one process. tools/docs/layers/groups.md is the manual.
//
// The groups of a host share its port, its links to other hosts, its journal and its threads. Each
// replica is a node with its own actors and its own `raft` handle, and has the host's id.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <absl/status/statusor.h>

#include "../storage/groups/group_storage.h"
#include "hosts/group_kind.h"
#include "hosts/host_handle.h"
#include "member.h"

namespace troupe {
namespace detail {
class admin_threads;
}

// The node_config is that of each replica. Its rate of scrubbing is shared among them.
struct group_host_options : node_config {
  node_id id{1};
  std::string address;  // where other hosts reach this one
  // The hosts on which groups are created by default, and looked for. It need not have this one.
  // Empty: only this one.
  host_addresses cluster;
  std::vector<group_kind> kinds;
  std::shared_ptr<storage::group_storage> storage;
  resolver resolve;
  host_budgets budgets = {};
  size_t disk_threads = 4;
  bool balance_leaders = true;      // it transfers leaderships to hosts that have fewer
  uint64_t seed = 0;                // 0: a random one
  std::optional<wall_clock> clock;  // none: the system's
  duration request_timeout = default_request_timeout;  // of its replicated actors
  // In place of node_config::skip_entries, since each group has its own log.
  std::map<std::string, std::set<log_index>> skip_entries_by_group = {};
  host_management management = {};
  std::shared_ptr<detail::admin_threads> simulated_threads = {};  // only for the simulation
};

// Starts the replicas that the storage has. One that cannot start does not stop the others.
absl::StatusOr<group_host> start_group_host(caf::actor_system& system, group_host_options options);

// The usual host in one call: durable, and over TCP. `options.cluster` need not have this host if
// `options.address` is set: that is how a host is added by hand. With `options.join` it blocks
// without a limit until hosts that manage themselves have given it an id or it has founded their
// cluster, unless it has an id from an earlier start. Its probes answer meanwhile.
absl::StatusOr<group_host> start_group_host(caf::actor_system& system,
                                            const member_options& options,
                                            std::vector<group_kind> kinds);

// Lets other hosts reach this one over TCP. Returns the port that was bound.
absl::StatusOr<uint16_t> publish(const group_host& host, const endpoint& at,
                                 const security& how = {}, const network_options& network = {});

}  // namespace troupe
