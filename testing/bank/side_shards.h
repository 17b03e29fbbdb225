// The shards of a second cluster of entities, each a side_actor. They are saved at one moment, with
// their timers and calls under way, and can be restored under another release.
#pragma once

#include <deque>
#include <vector>

#include "testing/bank/side_actor.h"

namespace troupe::sim {

class side_shards {
 public:
  using backup = std::vector<side_actor::backup>;  // of each shard; null: it begins empty

  // Ends the present life of all shards, and begins the next.
  absl::Status begin_life(cluster& beside, const actor_description& program, const backup& from);
  backup take_backup() const;
  void remove();
  const std::vector<raft>& nodes() const { return nodes_; }
  const peer_actor& server(size_t shard) const { return shards_.at(shard).server(); }

 private:
  std::deque<side_actor> shards_;
  std::vector<raft> nodes_;
};

}  // namespace troupe::sim
