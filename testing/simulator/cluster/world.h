// The state of a simulated cluster as seen from outside: each node's disk, and the committed
// entries. The invariants check it; only judge changes it.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "actors/core/membership.h"
#include "proto/batch.h"
#include "proto/ids.h"

namespace troupe::sim {

// Consecutive batches without a gap.
using batches = std::vector<batch_ptr>;

// The batch with `index`; null when there is none.
const batch* find_in(const batches& run, log_index index);

// The newest membership in these batches, and its place in the log; empty when there is none.
core::membership members_in(const batches& run, log_id* at = nullptr);

// One node's disk, from the writes and answers of its storage engine.
struct disk {
  uint64_t incarnation = 0;
  vote saved;
  std::optional<vote> in_doubt;  // saving it failed: the node may find it after a restart
  batches log;
  log_index durable;              // `log` up to here survives any crash
  std::set<log_id> ever_durable;  // the ends of batches
  bool rotten = false;            // its files became corrupt since it was last opened
  bool state_spoilt = false;  // its snapshot is corrupt, and its machine loaded no other one since
  log_index purged;           // `log` up to here is only in a snapshot
  // Set when corruption took the end of the log: the last entry that the node knows it had.
  log_id promised;
  // The ends of batches that changed since the log was whole: those with corrupt bytes, and those
  // that are no longer in the log but can still be read.
  std::set<log_id> spoilt;
  std::set<log_id> set_aside;
  // The ends of batches on a flaky sector. A start may read one that a later start cannot.
  std::set<log_id> flaky;

  // The node acknowledged `id` durably, even if corruption took it since.
  bool holds_durably(const log_id& id) const;
  bool intact() const { return !rotten && !promised && !state_spoilt; }
  // Other nodes can get the batch that ends here from this disk.
  bool can_give(const log_id& end) const;
};

struct committed_entry {
  log_id id;
  uint64_t checksum = 0;  // of the batch; the chain of checksums covers all before it
  leader_id by;           // the leadership that committed it
};

struct world {
  core::vote_mode mode = core::vote_mode::advanced;
  core::membership members;  // the effective membership at the last commit
  std::map<node_id, disk> disks;
  // Disks that are lost for good, by node and incarnation: as if the node were dead.
  std::map<std::pair<node_id, uint64_t>, disk> lost;
  std::vector<committed_entry> committed;  // [i] has index i + 1
  // Every batch that was ever written anywhere, by its leader and first index.
  std::map<std::pair<leader_id, log_index>, batch_ptr> written;

  const committed_entry* committed_at(log_index index) const;
  // Whether `id` is durable on the disk that `m` knows for this node, or was when that disk was
  // lost. The content of a replacement disk does not count.
  bool holds_durably(const core::membership& m, node_id node, const log_id& id) const;
  // The batch of this leader with `index`; null when no disk ever had one.
  batch_ptr written_by(leader_id leader, log_index index) const;
};

}  // namespace troupe::sim
