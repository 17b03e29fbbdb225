#include "actors/protocol/context/turn_queue.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "caf/send.hpp"

namespace troupe {

bool turn_queue::ask(const caf::actor_addr& leader, byte_count bytes, instant now) {
  turn wanted{leader, 1 + bytes.value / unit.value};
  const std::lock_guard lock(mutex_);
  const bool begins = waiting_.empty() && weight_ < window_;
  begins ? begin(std::move(wanted), now) : waiting_.push_back(std::move(wanted));
  return begins;
}

void turn_queue::end(caf::actor_id leader, instant now) {
  std::unique_lock lock(mutex_);
  if (const auto ended = running_.extract(leader))
    weight_ -= ended.mapped().weight;
  else
    std::erase_if(waiting_, [&](const turn& t) { return t.leader.id() == leader; });
  grant(lock, now);
}

void turn_queue::on_pulse(instant now, bool late, duration overdue) {
  std::vector<caf::actor_addr> slow;
  std::unique_lock lock(mutex_);
  if (!waiting_.empty())
    window_ = std::clamp(late ? window_ / 2 : window_ + min_window, min_window, max_window);
  for (auto& [id, t] : running_) {
    const auto age = now - t.began;
    if (age >= longest_turn) weight_ -= std::exchange(t.weight, 0);
    if (age < std::max(overdue, t.next_wake_up)) continue;
    t.next_wake_up = 2 * age;
    slow.push_back(t.leader);
  }
  grant(lock, now);
  for (const auto& leader : slow) caf::anon_send(caf::actor_cast<leader_actor>(leader), wake_up{});
}

void turn_queue::begin(turn next, instant now) {
  next.began = now;
  weight_ += next.weight;
  const auto id = next.leader.id();
  running_.emplace(id, std::move(next));
}

// Releases the lock before it sends: dropping the last handle of a leader ends its turn.
void turn_queue::grant(std::unique_lock<std::mutex>& lock, instant now) {
  std::vector<caf::actor_addr> granted;
  for (; !waiting_.empty() && weight_ < window_; waiting_.pop_front()) {
    granted.push_back(waiting_.front().leader);
    begin(std::move(waiting_.front()), now);
  }
  lock.unlock();
  for (const auto& leader : granted)
    caf::anon_send(caf::actor_cast<leader_actor>(leader), turn_granted{});
}

}  // namespace troupe
