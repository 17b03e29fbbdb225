// The key-value machine of a node, of the kind that its flags name.
#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "actors/machine.h"
#include "storage/log_storage.h"
#include "storage/snapshots/snapshot_store.h"
#include "tools/node/kv/engine/invitations.h"
#include "tools/node/kv/engine/services.h"
#include "tools/node/options.h"

namespace troupe::tools {

// What the machine shares with the rest of the node.
struct machine_links {
  std::shared_ptr<kv::invitations> invited = std::make_shared<kv::invitations>();
  std::shared_ptr<kv::memory_gauge> gauge = std::make_shared<kv::memory_gauge>();
  kv::services services = {std::make_shared<kv::message_feed>(), std::make_shared<kv::slow_log>()};
};

// The machine's part of a snapshot file.
struct state_source final : snapshot_source {
  explicit state_source(storage::snapshot_reader& file) : from(file) {}
  absl::StatusOr<std::string> next() override { return from.next(); }
  storage::snapshot_reader& from;
};

absl::StatusOr<std::shared_ptr<machine>> open_machine(const node_flags& flags,
                                                      const storage::log_storage& log,
                                                      const machine_links& links);

// Refuses a snapshot that the machine in memory cannot load, before the node contacts others. A
// corrupt snapshot passes: the node detects and repairs that later.
absl::Status check_machine(const node_flags& flags, storage::snapshot_store& snapshots);

}  // namespace troupe::tools
