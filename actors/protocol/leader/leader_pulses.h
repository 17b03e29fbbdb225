// How a leader on a host relies on the pulses of its followers' hosts. While hosts are busy, the
// pulses stand in for most heartbeats: they keep the leader from stepping down, but renew no lease
// and confirm no read.
//
// Part of the leader actor; a plain node has none.
#pragma once

#include <algorithm>

#include "actors/protocol/context/node_context.h"
#include "actors/protocol/leader/followers.h"

namespace troupe {

class leader_pulses {
 public:
  leader_pulses(const node_context& node, core::leadership& protocol, followers& replicators)
      : node_(node), pulses_(*node.policy->pulses), protocol_(protocol), followers_(replicators) {}

  // Call it before asking whether the leader has a quorum.
  void count_as_signs_of_life(instant now) {
    const auto timeout = node_.policy->share.stall_timeout();
    if (timeout <= duration()) return;
    for (const auto& [id, member] : protocol_.members().nodes())
      if (pulses_.is_up(id)) protocol_.on_host_alive(id, now, timeout);
  }
  // For work that needs the followers' own answers, and cannot wait for the next heartbeat.
  void demand_answers() { followers_.tell(wake_up{}); }
  // When the leader looks at its quorum next, in place of `usual`. A leader without a quorum
  // refuses requests, so on a busy host it may step down late, and shares its wake-ups with others.
  instant next_look(instant usual, bool needs_answers, instant now) const {
    if (!node_.policy->share.defers_work()) return usual;
    const auto shared = node_.shared_moment(now + node_.background_interval());
    return needs_answers ? std::min(shared, now + node_.config.timing.heartbeat_interval) : shared;
  }

 private:
  const node_context& node_;
  const pulse_table& pulses_;
  core::leadership& protocol_;
  followers& followers_;
};

}  // namespace troupe
