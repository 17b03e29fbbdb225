// Builds the tree of actors that is one node, and chooses how each is spawned.
#pragma once

#include <memory>

#include <absl/status/statusor.h>
#include <caf/actor_system_config.hpp>
#include <caf/scheduled_actor.hpp>
#include <caf/send.hpp>

#include "../storage/log_storage.h"
#include "../storage/snapshots/snapshot_store.h"
#include "machine.h"
#include "node_config.h"
#include "protocol/context/replica_context.h"
#include "protocol/context/wall_clock.h"
#include "protocol/server/resolver.h"
#include "raft.h"

namespace troupe {

struct node_options : node_config {
  node_id id{1};
  std::shared_ptr<storage::log_storage> storage;
  // Null: the node makes no snapshots, takes none, and keeps its whole log.
  std::shared_ptr<storage::snapshot_store> snapshots;
  bool storage_blocks = true;  // both wait for a disk, so their actors get threads of their own
  std::shared_ptr<troupe::machine> machine;
  resolver resolve;
  core::membership genesis;  // for a node without a membership; empty: it waits for initialize()
  uint64_t seed = 0;         // 0: a random one
  std::optional<wall_clock> clock;  // none: the system's
  // Where the files of storage, snapshots and machine are. The node then shows how much room they
  // take (metrics::disk).
  std::string data_dir;
  std::string address;  // where other nodes reach this one; empty: where the membership says
  // Nodes at other addresses than all of their membership look for each other only where `genesis`
  // says, if it has several nodes. With this flag, a genesis of one node counts, too.
  bool genesis_is_complete = false;
  replica_context replica = {};  // set by a host (group_host.h)
};

// Whether a node can run with these options; errors as of check(node_config).
absl::Status check(const node_options& options);

// Starts a node if check() accepts the options. `prepare` must have been called on the config
// of `system`, whose destructor stops the node at the latest. kFailedPrecondition when the storage
// was refused for good, or is empty although the machine has applied entries.
absl::StatusOr<raft> start_node(caf::actor_system& system, node_options options);

// Registers Troupe's messages and errors, and changes no setting. Does not load CAF's middleman;
// see remote.h for nodes that talk over TCP.
void prepare(caf::actor_system_config& config);

}  // namespace troupe
