// One planned move: from each survey of its group to the next order. No actor, clock or I/O.
#pragma once

#include <string>
#include <variant>

#include "actors/hosts/host_survey.h"
#include "actors/hosts/placement/planner.h"

namespace troupe::planning {

class move_steps {
 public:
  struct order {
    node_id host;
    admin_request request;
  };
  struct wait {};
  // With a status, the move has ended.
  using step = std::variant<order, wait, absl::Status>;

  // The move fails if it makes no progress for `stall_timeout`.
  move_steps(replica_move what, duration stall_timeout, instant now)
      : move_(std::move(what)), stall_timeout_(stall_timeout), progressed_at_(now) {}

  const replica_move& move() const { return move_; }
  step next(const host_survey& found, instant now);
  // Returns an error if the move has failed with this answer to its last order.
  absl::Status on_reply(node_id host, const admin_reply& reply);

 private:
  bool has_progressed(const replica_info& leader, const replica_info* target);
  absl::Status check_plan(const host_survey& found, const replica_info& leader) const;
  step delete_source(const host_survey& found, const replica_info& leader) const;

  const replica_move move_;
  const duration stall_timeout_;
  instant progressed_at_;
  uint64_t members_at_ = 0, snapshot_bytes_ = 0, least_lag_ = UINT64_MAX;
  bool has_started_target_ = false;
  std::string last_failure_ = "its hosts do not answer, or it has no leader";
};

}  // namespace troupe::planning
