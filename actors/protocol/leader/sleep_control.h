// Puts an idle leader and its replicators to sleep, and wakes them (core/sleep.h). Asleep, they
// send nothing and have no timers but those of the machine.
//
// Part of the leader actor; a plain node has none.
#pragma once

#include <functional>

#include "actors/core/sleep.h"
#include "actors/protocol/context/node_context.h"
#include "actors/protocol/leader/followers.h"

namespace troupe {

class sleep_control {
 public:
  // `changed` is called when the leader has fallen asleep, or has woken.
  sleep_control(const node_context& node, caf::actor_addr server, core::leadership& protocol,
                followers& replicators, std::function<void()> changed, instant now);
  ~sleep_control();

  bool is_awake() const { return sleep_.state() == core::activity::awake; }
  bool is_asleep() const { return sleep_.state() == core::activity::asleep; }

  // Call wake() too, unless it is awake.
  void on_work() { sleep_.on_work(); }
  void wake(instant now);
  // Call it at intervals. Whether there was no work since the last call.
  bool was_quiet() { return !sleep_.take_work(); }
  // Asks the followers to sleep, and falls asleep when they have agreed.
  void doze(instant now);
  void on_acked(const acked& m, instant now);

 private:
  void sleep_if_agreed(instant now);
  void report(bool ended = false) const;

  const node_context& node_;
  const sleep_coordinator& coordinator_;
  caf::actor_addr server_;
  core::leadership& protocol_;
  followers& replicators_;
  std::function<void()> changed_;
  core::leader_sleep sleep_;
};

}  // namespace troupe
