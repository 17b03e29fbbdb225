// A follower on a host sleeps when its leader asks it to (core/sleep.h): it has no election timer
// then. The host wakes it when the leader's host is lost, or the leadership has ended there.
#include "actors/core/roll_call.h"
#include "actors/server/server.h"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

// `m` was accepted. An idle leader has committed its whole log, of which the end may be lost on
// its way.
bool server::may_sleep(const core::append_request& m) const {
  return m.sleep && node().replica.host && m.batches.empty() && m.previous == voter_.log().last() &&
         m.committed == m.previous.index && voter_.committed() == m.committed &&
         !voter_.lacks_entries() && !state_repairer_.state_missing();
}

void server::fall_asleep(leader_id under) {
  if (voter_.asleep()) return;
  voter_.fall_asleep(/*has_leader=*/static_cast<bool>(under));
  arm();
  tell_host(under);
}

// The host says when a replica that has started may campaign.
void server::await_turn() {
  if (node().replica.host && campaigns_by_itself() && roster_.members().voters().size() > 1)
    fall_asleep({});
}

// With a thousand groups, elections that cannot succeed would take all of the host's time. A
// replica that was removed sleeps until a leader or a client comes.
bool server::waits_for_host() {
  const auto& host = node().replica.host;
  if (!host || leader_ || voter_.lease_live(now())) return false;
  if (candidate_.removed()) return voter_.fall_asleep(/*has_leader=*/false), true;
  if (host->pulses.has_quorum(roster_.members(), core::quorum_kind::read, node().id, now()))
    return false;
  candidate_.cancel();
  fall_asleep({});
  return true;
}

void server::wake() {
  if (!voter_.asleep()) return;
  voter_.wake(node().replica.host->pulses.last(known_leader()));
  arm();
  tell_host({});
}

// A node that asks for votes may not reach the leader, which must wake before its lease here ends.
void server::wake_leader() {
  const auto leader = peers_.find(known_leader());
  for (const auto& call :
       core::roll(roster_.members(), node().id, voter_.log().last(), voter_.cluster()))
    if (leader && call.to == known_leader())
      self_->request(leader, node().config.timing.rpc_timeout(), call)
          .then([](const core::vote_reply&) {},
                [](const caf::error&) { /* then its lease may end */ });
}

void server::wake_group(const wake_up& m) {
  if (leader_ && node().replica.host) self_->send(leader_.actor(), m);
  wake();
}

void server::count_as_awake(bool awake) {
  const auto& host = node().replica.host;
  if (!host || std::exchange(counted_, awake) == awake) return;
  awake ? ++host->servers_awake : --host->servers_awake;
}

void server::tell_host(leader_id under) {
  caf::anon_send(
      node().replica.host->coordinator,
      follower_state{
          {node().replica.group, self_->address(), node().board}, under, voter_.asleep()});
}

}  // namespace troupe
