// The snapshot_loader actor: loads a snapshot into a machine, which takes as long as the snapshot
// is large. The state_machine spawns the loader and does not use the machine meanwhile. The loader
// ends when it has answered.
#pragma once

#include <atomic>
#include <memory>

#include "absl/status/status.h"
#include "actors/machine.h"
#include "actors/protocol/context/node_context.h"
#include "actors/protocol/messages/as_actor.h"
#include "actors/protocol/messages/messages.h"
#include "caf/typed_actor.hpp"
#include "storage/snapshots/snapshot_file.h"

namespace troupe {

struct load_machine {};
struct loaded_machine {
  absl::Status how;
  bool touched = false;             // the machine's state was changed: after an error it is unknown
  machine_version version = {};     // that the batches of a seed switched to
  bool has_storage_failed = false;  // the machine has thrown machine_storage_failure
};

using snapshot_loader_actor = caf::typed_actor<replies_to<load_machine>::with<loaded_machine>>;

// Blocks: spawn it detached, except over memory.
class snapshot_loader {
 public:
  static constexpr const char* actor_name = "snapshot_loader";
  using handle = snapshot_loader_actor;
  struct options {
    std::shared_ptr<machine> into;
    std::shared_ptr<storage::snapshot_reader> from;
    std::shared_ptr<std::atomic<bool>> stop;  // set when the node ends
    context_ptr node;
    bool own_thread = false;
    // Another node leads. It is no message, since the loader handles none while it loads.
    std::shared_ptr<const std::atomic<bool>> follows;
  };

  snapshot_loader(handle::pointer self, options o);
  handle::behavior_type behavior();

 private:
  loaded_machine load();

  handle::pointer self_;
  options options_;
};

}  // namespace troupe
