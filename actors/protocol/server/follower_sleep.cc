#include "actors/protocol/server/follower_sleep.h"

#include <algorithm>
#include <utility>

#include "actors/core/roll_call.h"

namespace troupe {

follower_sleep::follower_sleep(server_actor::pointer self, const node_context& node,
                               core::acceptor& voter, const core::roster& memberships,
                               std::function<void()> changed)
    : self_(self),
      node_(node),
      pulses_(*node.policy->pulses),
      coordinator_(*node.policy->sleep),
      voter_(voter),
      memberships_(memberships),
      changed_(std::move(changed)) {
  count_as_awake(true);
}

follower_sleep::~follower_sleep() {
  count_as_awake(false);
  if (!voter_.asleep()) return;
  voter_.wake(instant::min());
  report({});
}

void follower_sleep::fall_asleep(leader_id under) {
  if (is_asleep()) return;
  leader_heard_at_.reset();
  voter_.fall_asleep(/*has_leader=*/static_cast<bool>(under));
  count_as_awake(false);
  changed_();
  report(under);
}

// The node is awake, but relies on pulses if its leader's host sends any. For the voter that counts
// as sleep, since its lease must not end meanwhile.
void follower_sleep::on_leader_heard(leader_id leader, instant at) {
  if (!leader_heard_at_ && !pulses_.is_up(leader.node)) return wake();
  if (std::exchange(leader_heard_at_, at)) return;
  voter_.fall_asleep(/*has_leader=*/true);
  count_as_awake(true);
  changed_();
  report(leader);
}

void follower_sleep::on_client_request() {
  if (!is_asleep()) return;
  const auto leader = voter_.leader(now());
  if (pulses_.is_up(leader))
    on_leader_heard(voter_.saved().leader, pulses_.last(leader));
  else if (!coordinator_.limits_elections())
    wake();
}

std::optional<instant> follower_sleep::deadline() const {
  if (!leader_heard_at_) return std::nullopt;
  return *leader_heard_at_ +
         std::max(node_.config.timing.lease(), node_.policy->share.stall_timeout());
}

void follower_sleep::wake_if_leader_stalls() {
  if (const auto stalled = deadline(); stalled && now() >= *stalled) wake();
}

// The voter's lease continues from the last pulse of the leader's host. That time is capped, or the
// pulses of a live host would extend the lease of a stalled leader beyond deadline().
void follower_sleep::wake_from_sleep() {
  const auto latest = deadline().value_or(instant::max()) - node_.config.timing.lease();
  voter_.wake(std::min(pulses_.last(voter_.leader(now())), latest));
  leader_heard_at_.reset();
  count_as_awake(true);
  changed_();
  report({});
}

void follower_sleep::allow_campaign() {
  may_campaign_until_ = now() + node_.config.timing.rpc_timeout();
  wake();
}

void follower_sleep::await_permission() {
  if (memberships_.members().voters().size() > 1) fall_asleep({});
}

bool follower_sleep::skips_election(bool was_removed) {
  if (voter_.lease_live(now())) return false;
  if (was_removed) {
    // A removed node does not report its sleep to the host, so the host never tells it to campaign.
    // It sleeps until a leader or a client comes.
    voter_.fall_asleep(/*has_leader=*/false);
    count_as_awake(false);
  } else if (!pulses_.has_quorum(memberships_.members(), core::quorum_kind::read, node_.id) ||
             (coordinator_.limits_elections() && now() >= may_campaign_until_)) {
    fall_asleep({});
  } else {
    return false;
  }
  return true;
}

void follower_sleep::wake_leader(const peer_table& peers) {
  const auto id = voter_.leader(now());
  const auto leader = peers.find(id);
  if (!leader) return;
  for (const auto& call :
       core::roll(memberships_.members(), node_.id, voter_.log().last(), voter_.cluster()))
    if (call.to == id)
      self_->request(leader, node_.config.timing.rpc_timeout(), call)
          .then([](const core::vote_reply&) {},
                [](const caf::error&) { /* the leader's lease may end then */ });
}

void follower_sleep::count_as_awake(bool is_awake) {
  if (std::exchange(is_counted_as_awake_, is_awake) != is_awake) coordinator_.count_awake(is_awake);
}

void follower_sleep::report(leader_id under) {
  coordinator_.report(follower_state{{.server = self_->address()}, under, voter_.asleep()});
}

}  // namespace troupe
