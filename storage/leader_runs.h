// Which leader wrote which part of a log: one run for each change of leader. The protocol can look
// up the leader of an index without reading the log.
#pragma once

#include <deque>
#include <vector>

#include "log_storage.h"

namespace troupe::storage {

class leader_runs {
 public:
  // `leader` wrote the entries from `first` on. `first` never decreases.
  void add(log_index first, leader_id leader);
  // Forgets the leaders of the entries after `last`.
  void truncate_after(log_index last);
  // Forgets the leaders of the entries up to `last`.
  void purge(log_index last);
  void clear() { runs_.clear(); }

  std::vector<leader_run> all() const { return {runs_.begin(), runs_.end()}; }

 private:
  std::deque<leader_run> runs_;
};

}  // namespace troupe::storage
