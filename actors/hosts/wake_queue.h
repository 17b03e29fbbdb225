// The sleeping replicas that a host must wake, a few at a time. A thousand groups that elect at
// once would make each other miss their timeouts. A replica that a client asks does not wait here,
// unless hundreds are awake.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "actors/core/messages.h"

namespace troupe {

class wake_queue {
 public:
  static constexpr size_t min_waking = 8, max_waking = 128;
  // A group that stays busy gives up its place after this time.
  static constexpr duration max_waking_time = std::chrono::seconds(1);

  // Hosts go through the groups in different orders, so that two seldom campaign for the same one.
  explicit wake_queue(uint64_t seed) : order_(seed) {}

  void add(group_id group) { waiting_.insert(group.value ^ order_); }
  // The replica is awake already, or gone.
  void remove(group_id group) { waiting_.erase(group.value ^ order_); }
  // The replica has a new leader, or sleeps again.
  void on_settled(group_id group) { waking_.erase(group); }
  // Call it at each pulse. How many elections a host bears depends on its machine, so their number
  // halves while answers are late.
  void on_pulse(instant now, bool late) {
    window_ = std::clamp(late ? window_ / 2 : window_ + min_waking, min_waking, max_waking);
    std::erase_if(waking_,
                  [&](const auto& group) { return now >= group.second + max_waking_time; });
  }
  void start_slowly() { window_ = min_waking; }

  // The group that may wake now.
  std::optional<group_id> take(instant now) {
    if (waiting_.empty() || waking_.size() >= window_) return std::nullopt;
    const auto next = waiting_.upper_bound(last_);
    last_ = waiting_.extract(next != waiting_.end() ? next : waiting_.begin()).value();
    const group_id group(last_ ^ order_);
    waking_[group] = now;
    return group;
  }
  bool empty() const { return waiting_.empty(); }
  size_t window() const { return window_; }

 private:
  const uint64_t order_;
  uint64_t last_ = 0;  // a group that is added again waits for all others
  size_t window_ = max_waking;
  std::set<uint64_t> waiting_;
  std::map<group_id, instant> waking_;
};

}  // namespace troupe
