// What the protocol knows of a log: which leader wrote which index, but not the payloads.
//
// Memory grows with the number of leader changes in the log, not with its length.
#pragma once

#include <optional>
#include <vector>

#include "../../proto/ids.h"

namespace troupe::core {

class log_view {
 public:
  log_view() = default;
  // `runs` cover (purged.index, last] without a gap, and each has a greater leader than the one
  // before. They are empty when last == purged.index.
  log_view(log_id purged, std::vector<leader_run> runs, log_index last);

  // The last entry; purged() when the log holds none.
  log_id last() const;
  log_index last_index() const { return last_; }
  // The last purged entry, of which the leader is still known.
  log_id purged() const { return purged_; }

  // The leader that wrote `index`; nullopt below purged() and beyond last(). Index 0 has no author:
  // it gives leader_id{} until entries are purged.
  std::optional<leader_id> leader_at(log_index index) const;

  // True for an entry of this log, for purged(), and for log_id{} until entries are purged.
  bool contains(const log_id& id) const;

  // The greatest entry that is ≤ `limit` in index and in leader; purged() when there is none. After
  // a conflict the search for the common prefix continues there. Each step passes at least one
  // leader, so the search takes O(leader changes) round trips.
  log_id floor(const log_id& limit) const;

  // Extends the log up to `last` (> last_index()) with entries of `leader`. Leader ids must not
  // fall. Only the first membership, at index 1, has no leader.
  void append(leader_id leader, log_index last);
  // Removes all entries after `last`, which is ≥ purged().index; no effect when the log ends before
  // it.
  void truncate_after(log_index last);
  // Removes all entries up to `upto` from the front. `upto` is an entry of this log, or beyond its
  // end: then the log is empty, as after a snapshot. No effect when that much was purged before.
  void purge(const log_id& upto);

 private:
  // The first run that starts after `index`.
  std::vector<leader_run>::const_iterator run_after(log_index index) const;

  log_id purged_;
  std::vector<leader_run> runs_;
  log_index last_;
};

}  // namespace troupe::core
