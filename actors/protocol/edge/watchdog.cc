#include "actors/protocol/edge/watchdog.h"

#include <algorithm>

#include "actors/protocol/edge/edge.h"
#include "actors/protocol/messages/end_after.h"
#include "caf/send.hpp"

namespace troupe {
namespace {

// Answers the late loads of one kind, and returns whether any of the other kind is late.
bool expire(intakes& calls, instant now, bool only_futures) {
  bool others = false;
  const auto is_late = [&](const edge_intake::load& l) {
    if (!l.until || now < *l.until) return false;
    others |= l.under.only_futures != only_futures;
    return l.under.only_futures == only_futures;
  };
  std::vector<std::pair<edge_intake::load, outcome>> late;
  std::unique_lock table(calls.sending);
  for (auto* in : {&calls.writes, &calls.reads})
    for (auto& load : in->take_if(is_late))
      late.emplace_back(std::move(load), outcome{{}, raft_errc::busy, {}, {}, {}});
  for (auto it = calls.sent.begin(); it != calls.sent.end();) {
    const auto at = it++;
    if (!is_late(at->second)) continue;
    late.emplace_back(std::move(at->second),
                      outcome{at->first, raft_errc::outcome_unknown, {}, {}, {}});
    calls.sent.erase(at);
  }
  table.unlock();
  for (auto& [load, why] : late) answer_load(load, why, false);
  return others;
}

struct most_urgent {
  duration deadline = duration::max();  // the shortest of all calls
  instant until = instant::max();       // the first
};

most_urgent most_urgent_of(intakes& calls) {
  most_urgent found;
  const auto note = [&](const edge_intake::load& l) {
    found.deadline = std::min(found.deadline, bounded(l.under.deadline));
    found.until = std::min(found.until, l.until.value_or(instant::max()));
    return false;
  };
  const std::lock_guard table(calls.sending);
  for (auto* in : {&calls.writes, &calls.reads}) in->take_if(note);
  for (const auto& [id, load] : calls.sent) note(load);
  return found;
}

}  // namespace

watchdog::watchdog(handle::pointer self, options o)
    : self_(self),
      calls_(std::move(o.calls)),
      board_(std::move(o.board)),
      policy_(std::move(o.policy)) {
  end_after(self_, o.outlives);
  // Nobody else holds a handle (raft.cc). CAF drops this one when the actor exits.
  self_->attach_functor([alive = watchdog_actor(self_)] {});
}

// A call that the edge does not take gets its deadline at the next look. With many groups, looks
// that are more frequent than the deadlines need would cost much.
duration watchdog::pause_for(duration deadline) const {
  return std::max(std::clamp(deadline / 64, interval, 10 * interval),
                  std::min(deadline / 8, 2 * policy_->share.min_heartbeat_interval()));
}

// `watched` is reset first: a later push either wakes this actor or is seen by it.
void watchdog::look_at_calls() {
  calls_->watched = duration::max();
  const auto now = self_->clock().now();
  for (auto* in : {&calls_->writes, &calls_->reads}) in->set_deadlines(now);
  if (expire(*calls_, now, /*only_futures=*/true)) ask_herald(now);
  const auto [deadline, until] = most_urgent_of(*calls_);
  if (deadline == duration::max()) return;
  calls_->watch(deadline);
  next_call_.set_by(self_, std::clamp(until, now + interval, now + pause_for(deadline)));
}

// The herald must not wait long for a callback that the edge makes. It is asked again at the next
// look.
void watchdog::ask_herald(instant now) {
  if (!herald_asked_.expired()) return;
  const auto asked = std::make_shared<bool>();
  herald_asked_ = asked;
  const auto call_back = [asked, calls = calls_, now](waited how) {
    const std::unique_lock lock(calls->answering, interval / 4);
    if (lock && how == waited::ok) expire(*calls, now, /*only_futures=*/false);
  };
  board_->when({[](const metrics&) { return true; }, duration::max(), call_back, /*exempt=*/true});
}

void watchdog::on_timeout(const wait_timeout& t) {
  if (waits_.size() >= 2 * observed::most_waits)
    std::erase_if(waits_, [](const auto& wait) { return wait.second.expired(); });
  if (t.of.expired()) return;
  waits_.emplace(self_->clock().now() + bounded(t.after) + interval, t.of);
  next_wait_.set_by(self_, waits_.begin()->first);
}

// A herald that is merely late may still find that the condition holds.
void watchdog::look_at_waits() {
  const auto now = self_->clock().now();
  while (!waits_.empty() && waits_.begin()->first <= now) {
    if (const auto wait = waits_.begin()->second.lock()) {
      if (!board_->calling_back) return next_wait_.set(self_, now + interval);
      wait->end(waited::timed_out);
    }
    waits_.erase(waits_.begin());
  }
  if (!waits_.empty()) next_wait_.set(self_, waits_.begin()->first);
}

watchdog_actor::behavior_type watchdog::behavior() {
  return {
      // Most calls are answered before the first look.
      [this](const wake&) {
        next_call_.set_by(self_, self_->clock().now() + pause_for(calls_->watched));
      },
      [this](const errand_ptr& e) { e->run(self_); },
      [this](const wait_timeout& t) { on_timeout(t); },
      [this](const tick& t) {
        if (next_call_.on_tick(self_, t)) look_at_calls();
        if (next_wait_.on_tick(self_, t)) look_at_waits();
      },
  };
}

}  // namespace troupe
