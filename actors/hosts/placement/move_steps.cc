#include "actors/hosts/placement/move_steps.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/hosts/move_rules.h"
#include "actors/hosts/routing.h"
#include "storage/try.h"

namespace troupe::planning {
namespace {

constexpr std::chrono::seconds order_timeout(10);

}  // namespace

move_steps::step move_steps::next(const host_survey& found, instant now) {
  const auto *leader = found.at(found.leader()), *target = found.at(move_.to);
  if (leader != nullptr && has_progressed(*leader, target)) progressed_at_ = now;
  if (now >= progressed_at_ + stall_timeout_)
    return absl::DeadlineExceededError(absl::StrCat(
        "no progress for ", stall_timeout_ / std::chrono::seconds(1), " s; ", last_failure_));
  if (leader == nullptr || (move_.to && !found.has_answered(move_.to))) return wait{};
  TROUPE_TRY(check_plan(found, *leader));
  if (move_.to && (!has_started_target_ || target == nullptr || !target->failure().empty())) {
    TROUPE_TRY_LET(const auto join, order_to_join(*leader, move_.to, target));
    return order{move_.to, to_admin_request(join, order_timeout)};
  }
  auto next = next_members_step(*leader, move_.from, move_.to,
                                move_.to ? own_address_in(found.replies.at(move_.to)) : "");
  if (next.order) return order{found.leader(), *std::move(next.order)};
  return next.is_done ? delete_source(found, *leader) : wait{};
}

absl::Status move_steps::on_reply(node_id host, const admin_reply& reply) {
  if (reply.code == raft_errc::none)
    has_started_target_ = true;  // that is the first order
  else
    last_failure_ = failure_at(host, reply);
  return may_retry(reply.code) ? absl::OkStatus() : absl::FailedPreconditionError(last_failure_);
}

// Applying entries is progress only while the lag shrinks: a learner that the leader refuses to
// promote follows it for ever.
bool move_steps::has_progressed(const replica_info& leader, const replica_info* target) {
  bool has = std::exchange(members_at_, leader.members_at().index()) != leader.members_at().index();
  if (target == nullptr) return has;
  // A transfer that begins again counts only beyond where the last one ended.
  if (target->snapshot_bytes() > snapshot_bytes_) least_lag_ = UINT64_MAX;
  snapshot_bytes_ = std::max(snapshot_bytes_, target->snapshot_bytes());
  const auto lag = leader.committed() - std::min(leader.committed(), target->applied());
  has |= lag < least_lag_;
  least_lag_ = std::min(least_lag_, lag);
  return has;
}

// An outdated plan does nothing.
absl::Status move_steps::check_plan(const host_survey& found, const replica_info& leader) const {
  const auto members = members_in(leader);
  auto after = move_.voters;
  after.erase(move_.from);
  if (move_.to) after.insert(move_.to);
  if (members.joint() || members.voters() == after) return absl::OkStatus();
  if (members.voters() != move_.voters)
    return absl::FailedPreconditionError("the voters have changed since the move was planned");
  if (move_.why == move_reason::renew && !has_vanished(found.at(move_.from), leader, move_.from))
    return absl::FailedPreconditionError("the replica is back");
  return absl::OkStatus();
}

// A host that is down is cleaned when it returns. Only an operator deletes what may be the last
// replica of another group.
move_steps::step move_steps::delete_source(const host_survey& found,
                                           const replica_info& leader) const {
  const auto* source = found.at(move_.from);
  if (source == nullptr || source->group().erased() || is_unrelated(*source, leader))
    return absl::OkStatus();
  return order{move_.from, to_admin_request(order_to_delete_source(leader), order_timeout)};
}

}  // namespace troupe::planning
