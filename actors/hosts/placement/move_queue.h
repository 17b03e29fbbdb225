// Which planned moves may run: a few at once, and one for each target. No actor, clock or I/O.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "actors/hosts/placement/planner.h"

namespace troupe::planning {

class move_queue {
 public:
  static constexpr size_t max_moves_at_once = 8;

  struct failure {
    std::string group, why;
    duration rest{};  // it doubles with each failure in a row
    instant until;
  };

  // Replaces the moves that wait. They and the running ones are of different groups.
  void set_waiting(const std::vector<replica_move>& moves);
  std::optional<replica_move> begin_next(instant now);
  void finish(const std::string& group, const absl::Status& result, instant now);
  void cancel(const std::string& group) { running_.erase(group); }

  const std::map<std::string, replica_move>& running() const { return running_; }
  // It doubles with each failure of the group, so a large or slow replica moves in the end.
  duration stall_timeout(const std::string& group) const;
  // Whether the host gets no move for now.
  bool is_resting(node_id host, instant now) const;
  // Of the hosts that rest or try again.
  std::map<node_id, failure> failures(instant now) const;

 private:
  bool is_busy(node_id host) const;

  std::deque<replica_move> waiting_;
  std::map<std::string, replica_move> running_;
  std::map<node_id, failure> failures_;
  std::map<std::string, int> failures_of_group_;  // in a row
};

}  // namespace troupe::planning
