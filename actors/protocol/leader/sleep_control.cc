#include "actors/protocol/leader/sleep_control.h"

#include <utility>

#include "proto/trace.h"

namespace troupe {

sleep_control::sleep_control(const node_context& node, caf::actor_addr server,
                             core::leadership& protocol, followers& replicators,
                             std::function<void()> changed, instant now)
    : node_(node),
      coordinator_(*node.policy->sleep),
      server_(std::move(server)),
      protocol_(protocol),
      replicators_(replicators),
      changed_(std::move(changed)),
      sleep_(node.config.timing.lease(), now) {
  report();
}

sleep_control::~sleep_control() {
  if (is_asleep()) coordinator_.count_awake(true);
  report(/*ended=*/true);
}

void sleep_control::wake(instant now) {
  const bool slept = is_asleep();
  if (slept) {
    coordinator_.count_awake(true);
    for (const auto id : sleep_.sleepers()) protocol_.on_woken(id, now);
  }
  sleep_.wake(now);
  replicators_.tell(set_activity{core::activity::awake});
  if (!slept) return;
  changed_();
  report();
}

void sleep_control::doze(instant now) {
  if (is_awake()) {
    sleep_.doze(now);
    replicators_.tell(set_activity{core::activity::drowsy});
  }
  sleep_if_agreed(now);
}

void sleep_control::on_acked(const acked& m, instant now) {
  sleep_.on_answer(m.from, m.asleep, m.sent);
  sleep_if_agreed(now);
}

void sleep_control::sleep_if_agreed(instant now) {
  if (!sleep_.try_to_sleep(protocol_, now)) return;
  TROUPE_EVENT(debug) << "node " << node_.id << " sleeps";
  replicators_.tell(set_activity{core::activity::asleep});
  coordinator_.count_awake(false);
  changed_();
  report();
}

void sleep_control::report(bool ended) const {
  coordinator_.report(
      leader_state{{.server = server_}, protocol_.elected().leader, is_asleep(), ended});
}

}  // namespace troupe
