// Holds back a handler that has hung or crashed a member, until that member is back or removed.
//
// Part of the server actor.
#pragma once

#include <map>
#include <utility>

#include "actors/core/machine_reports.h"
#include "actors/protocol/board/problem_slot.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/server/server_part.h"

namespace troupe {

class harm_tracker : server_part {
 public:
  // `machine` learns when a hold ends, since its recorder keeps the holds over a restart.
  harm_tracker(const server_part& base, state_machine_actor machine)
      : server_part(base), machine_(std::move(machine)) {}

  // A report of any member, also of this one.
  void hear(const core::suspect& s);
  void on_tick(const tick& t);

 private:
  void renew_holds();
  void end_hold(handler_holds::harm h);
  bool awaits_victim(handler_holds::harm h, instant reported);

  const state_machine_actor machine_;
  std::map<handler_holds::harm, instant> reported_;  // when each was last reported
  alarm next_renewal_;
  problem_slot problem_{node_.board};
};

}  // namespace troupe
