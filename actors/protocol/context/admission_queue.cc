#include "actors/protocol/context/admission_queue.h"

#include <algorithm>
#include <utility>

#include "caf/send.hpp"
#include "proto/check.h"

namespace troupe {

bool admission_queue::ask(const caf::actor_addr& leader, byte_count bytes, instant now) {
  permit wanted{leader, 1 + bytes.value / bytes_per_weight.value};
  const std::lock_guard lock(mutex_);
  if (!waiting_.empty() || granted_weight_ >= window_) {
    waiting_.push_back(std::move(wanted));
    return false;
  }
  grant(std::move(wanted), now);
  return true;
}

void admission_queue::release(caf::actor_id leader, instant now) {
  std::unique_lock lock(mutex_);
  if (const auto released = granted_.extract(leader))
    granted_weight_ -= released.mapped().weight;
  else
    std::erase_if(waiting_, [&](const permit& p) { return p.leader.id() == leader; });
  TROUPE_CHECK(!granted_.empty() || granted_weight_ == 0, "only granted permits have weight");
  grant_waiting(lock, now);
}

void admission_queue::on_pulse(instant now, bool are_pulses_late, duration overdue) {
  std::unique_lock lock(mutex_);
  resize_window(are_pulses_late);
  stop_counting_old_permits(now);
  const auto slow = leaders_to_wake(now, overdue);
  grant_waiting(lock, now);
  for (const auto& leader : slow) caf::anon_send(caf::actor_cast<leader_actor>(leader), wake_up{});
}

// Late pulses show that the host has admitted more than it can do. While nobody waits, the window
// is not what limits the work, so the pulses say nothing about its size.
void admission_queue::resize_window(bool are_pulses_late) {
  if (waiting_.empty()) return;
  const size_t wanted = are_pulses_late ? window_ / 2 : window_ + min_window;
  window_ = std::clamp(wanted, min_window, max_window);
}

void admission_queue::stop_counting_old_permits(instant now) {
  for (auto& [id, p] : granted_)
    if (now - p.granted_at >= max_counted_age) granted_weight_ -= std::exchange(p.weight, 0);
}

// A leader may keep its permit because a request has failed, or because it has left out a follower
// that would be quicker. On a busy host its own timers are too slow to notice that. It is woken
// again whenever the permit's age has doubled, so a group without a quorum costs little.
std::vector<caf::actor_addr> admission_queue::leaders_to_wake(instant now, duration overdue) {
  std::vector<caf::actor_addr> slow;
  for (auto& [id, p] : granted_) {
    const auto age = now - p.granted_at;
    if (age < std::max(overdue, p.age_at_next_wake_up)) continue;
    p.age_at_next_wake_up = 2 * age;
    slow.push_back(p.leader);
  }
  return slow;
}

void admission_queue::grant(permit next, instant now) {
  next.granted_at = now;
  granted_weight_ += next.weight;
  const auto id = next.leader.id();
  const bool is_first = granted_.emplace(id, std::move(next)).second;
  TROUPE_CHECK(is_first, "a leader has at most one permit");
}

// Unlocks before it sends. A send may drop the last handle of a leader, whose destructor then calls
// release(), which would wait for the lock for ever.
void admission_queue::grant_waiting(std::unique_lock<std::mutex>& lock, instant now) {
  std::vector<caf::actor_addr> leaders;
  for (; !waiting_.empty() && granted_weight_ < window_; waiting_.pop_front()) {
    leaders.push_back(waiting_.front().leader);
    grant(std::move(waiting_.front()), now);
  }
  lock.unlock();
  for (const auto& leader : leaders)
    caf::anon_send(caf::actor_cast<leader_actor>(leader), permit_granted{});
}

}  // namespace troupe
