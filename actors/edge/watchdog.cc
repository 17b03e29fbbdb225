#include "actors/edge/watchdog.h"

#include "actors/edge/edge.h"
#include "actors/messages/end_after.h"

namespace troupe {

watchdog::watchdog(handle::pointer self, options o) : self_(self), calls_(std::move(o.calls)) {
  end_after(self_, o.outlives);
  // Nobody else holds a handle (raft.cc). CAF drops this one when the actor exits.
  self_->attach_functor([alive = watchdog_actor(self_)] {});
}

// The flag is cleared first: a later push either wakes this actor or is seen by it.
void watchdog::look() {
  calls_->watched = false;
  if (!expire()) return;
  calls_->watched = true;
  next_.set_by(self_, self_->clock().now() + interval);
}

// Returns whether calls are left.
bool watchdog::expire() {
  const auto now = self_->clock().now();
  const std::lock_guard lock(calls_->answering);
  for (auto* in : {&calls_->writes, &calls_->reads})
    for (auto& load : in->expire(now))
      answer_load(load, outcome{{}, raft_errc::busy, {}, {}, {}}, false);
  auto& sent = calls_->sent;
  for (auto it = sent.begin(); it != sent.end();) {
    if (now < *it->second.until) {
      ++it;
      continue;
    }
    answer_load(it->second, outcome{it->first, raft_errc::outcome_unknown, {}, {}, {}}, false);
    it = sent.erase(it);
  }
  return !sent.empty() || !calls_->writes.empty() || !calls_->reads.empty();
}

watchdog_actor::behavior_type watchdog::behavior() {
  return {
      // Most calls are answered before the first look.
      [this](const wake&) { next_.set_by(self_, self_->clock().now() + interval); },
      [this](const errand_ptr& e) { e->run(self_); },
      [this](const tick& t) {
        if (next_.on_tick(self_, t)) look();
      },
  };
}

}  // namespace troupe
