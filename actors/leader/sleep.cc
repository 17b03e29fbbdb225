// The leader of an idle group on a host sleeps (core/sleep.h): it has no timers but those of the
// machine, and sends nothing.
#include "actors/leader/leader.h"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {

bool leader::is_idle() const {
  const auto& last = protocol_.last().last;
  const bool settled = protocol_.committed() == last.index && protocol_.durable(own_id()) == last &&
                       evaluations_.applied == last.index && !protocol_.members().joint();
  const bool has_requests = !gathering_.empty() || reads_.has_unconfirmed() ||
                            !evaluations_.waiting.empty() || change_ || handover_;
  return settled && !has_requests && can_serve() && !may_have_moved() &&
         options_.node->now->heartbeats() && !options_.node->board->measured().lease_wanted;
}

void leader::doze_if_idle() {
  if (!options_.node->replica.host || sleep_.take_work() || !is_idle()) return;
  if (sleep_.state() == core::activity::awake) {
    sleep_.doze(now());
    if (notice_.take()) tell_commit();
    followers_.tell(set_activity{core::activity::drowsy});
  }
  sleep_if_agreed();
}

void leader::sleep_if_agreed() {
  if (!sleep_.try_to_sleep(protocol_, now())) return;
  TROUPE_EVENT(debug) << "node " << own_id() << " sleeps";
  followers_.tell(set_activity{core::activity::asleep});
  watch();
  tell_host();
}

void leader::wake() {
  const bool slept = sleep_.state() == core::activity::asleep;
  if (slept)
    for (const auto id : sleep_.sleepers()) protocol_.on_woken(id, now());
  sleep_.wake(now());
  followers_.tell(set_activity{core::activity::awake});
  if (!slept) return;
  watch();
  tell_host();
}

void leader::on_wake_up(const wake_up& m) {
  const bool writes = m.write && is_idle();
  note_work();
  if (writes) tell_time();
}

void leader::tell_host(bool ended) {
  const auto& node = *options_.node;
  if (!node.replica.host) return;
  caf::anon_send(node.replica.host->coordinator,
                 leader_state{{node.replica.group, options_.server.address(), node.board},
                              options_.elected.leader,
                              sleep_.state() == core::activity::asleep,
                              ended});
}

}  // namespace troupe
