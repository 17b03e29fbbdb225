// The memberships in a node's log. The last one is effective, committed or not (thesis 4.1); the
// others are needed when the log is truncated before it.
#pragma once

#include <utility>
#include <vector>

#include "actors/core/membership.h"

namespace troupe::core {

class roster {
 public:
  roster() : in_force_(1) {}
  // `in_log` has the oldest first, as in log_state.
  explicit roster(const std::vector<std::pair<log_id, membership>>& in_log);

  // Follow what is written to the log, and removed from it.
  void adopt(const log_id& at, const membership& members);
  void truncate_after(log_index last_kept);

  // Whether the node votes, or did before memberships that are not known to be committed. In that
  // case it may be the only node with those entries, and is needed as a candidate although its vote
  // does not count (thesis 4.2.2). There can be several such memberships: a change that is
  // cancelled leaves two.
  bool may_stand(node_id id, log_index committed) const;
  // Whether the last membership in which the node votes keeps it from leading.
  bool never_campaigns(node_id id) const;

  // Whether any membership names the node with this data directory. Such a node has not forgotten
  // what it promised.
  bool names(node_id id, uint64_t incarnation) const;

  // Empty while there is none.
  const membership& members() const { return in_force_.back().second; }
  const log_id& at() const { return in_force_.back().first; }
  // The last membership that is in the log at `index` or before; an empty one if there is none.
  const std::pair<log_id, membership>& newest_up_to(log_index index) const;
  // The last founding id in the memberships up to `index`; 0 if none has one.
  founding_id founding_up_to(log_index index) const;
  // The same for the whole log.
  founding_id founding() const { return founding_up_to(at().index); }
  // Whether `id` was the only member, learners counted, all the time that `leader` led.
  bool was_alone(node_id id, leader_id leader) const;

 private:
  std::vector<std::pair<log_id, membership>> in_force_;  // behind an empty one that stays
};

}  // namespace troupe::core
