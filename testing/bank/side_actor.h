// A replicated actor with one member, beside the simulated cluster. The judge does not watch it, so
// it can be restored, copied, removed and created again. Each of these begins a life.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "actors/programs/description/actor_description.h"
#include "actors/raft.h"
#include "testing/simulator/cluster/cluster.h"

namespace troupe::sim {

class side_actor {
 public:
  using backup = std::shared_ptr<const storage::memory_env>;

  // `on_start` is called with the node of each life.
  side_actor(cluster& beside, const actor_description& program, std::function<void(raft)> on_start)
      : cluster_(beside), program_(program), on_start_(std::move(on_start)) {}

  // Ends the present life, and begins one from the backup, or with an empty state if that is null.
  // What a restore holds is released at once.
  absl::Status begin_life(const backup& from);
  void remove();
  backup take_backup() const;

  bool exists() const { return node_.has_value(); }
  // Of the last life.
  const peer_actor& server() const { return server_; }
  instant born_at() const { return born_at_; }

 private:
  cluster& cluster_;
  const actor_description& program_;
  const std::function<void(raft)> on_start_;
  std::shared_ptr<storage::memory_env> files_;
  std::optional<raft> node_;
  peer_actor server_;
  instant born_at_;
};

}  // namespace troupe::sim
