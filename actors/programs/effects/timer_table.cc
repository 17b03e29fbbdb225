#include "actors/programs/effects/timer_table.h"

#include "actors/programs/effects/timer_format.h"
#include "proto/check.h"

namespace troupe {

timer_table::timer_table(timers_by_id all) : timers_(std::move(all)) {
  for (const auto& [id, t] : timers_) index(id, t);
}

void timer_table::add(uint64_t id, timer t) {
  TROUPE_CHECK(!all().contains(id), "each timer has an id of its own");
  index(id, timers_[id] = std::move(t));
}

void timer_table::index(uint64_t id, const timer& t) {
  by_time_.emplace(t.first, id);
  bytes_ += cost_(t.second);
  saved_bytes_ += saved_size_of_timer(id, t.first, t.second);
}

std::optional<std::string> timer_table::take(uint64_t id) {
  const auto found = timers_.find(id);
  if (found == timers_.end()) return std::nullopt;
  auto t = found->second;
  timers_.erase(id);
  by_time_.erase({t.first, id});
  TROUPE_CHECK(by_time_.size() == all().size(), "each timer has its place in the order of time");
  bytes_ -= cost_(t.second);
  saved_bytes_ -= saved_size_of_timer(id, t.first, t.second);
  return std::move(t.second);
}

std::string timer_table::take_first() {
  TROUPE_CHECK(!by_time_.empty(), "a timer is taken only when one is due");
  return take(by_time_.begin()->second).value_or("");
}

void timer_table::count_by(const entry_cost& cost) {
  cost_ = cost;
  bytes_ = 0;
  for (const auto& [id, t] : timers_) bytes_ += cost_(t.second);
}

}  // namespace troupe
