#include "tools/node/gateway/lag_monitor.h"

#include <algorithm>

#include "tools/node/gateway/sentinel.h"

namespace troupe::tools {

void lag_monitor::poll() {
  constexpr auto ticks_per_second = std::chrono::seconds(1) / lag_meter::tick;
  meter_.on_tick();
  stale_ticks_ = may_be_stale() ? stale_ticks_ + 1 : 0;
  if (stale_ticks_ % ticks_per_second == 1) {
    options_.on_stale();
    if (meter_.is_behind() || meter_.silence() >= options_.failover_time) options_.on_stalled();
  }
  ask({}, &lag_monitor::on_own_status);
  self_->delayed_send(self_, lag_meter::tick, lag_atom());
}

// The meter notices by itself that answers are missing.
void lag_monitor::ask(node_id member, void (lag_monitor::*then)(const status&)) {
  self_->request(options_.server, lag_meter::max_lag, status_request{member})
      .then([this, then](const status& s) { (this->*then)(s); }, [](const caf::error&) {});
}

void lag_monitor::on_own_status(const status& own) {
  meter_.on_applied(own.applied);
  if (own.leader == own.id) return on_leader_status(own);
  if (own.leader) ask(own.leader, &lag_monitor::on_leader_status);
}

void lag_monitor::on_leader_status(const status& leader) {
  if (working_leader(leader) != leader.id || !leader.state_lost.empty()) return;
  // The answer to a heartbeat may show in the status only with the next one.
  const duration overdue = quorum_silence(leader) - 2 * options_.heartbeat_interval;
  meter_.on_leader_applied(leader.applied, std::max(overdue, duration(0)));
}

}  // namespace troupe::tools
