// The pending timers of a program. Replicated state.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <utility>

#include "../../cow_map.h"
#include "../description/value_size.h"

namespace troupe {

class timer_table {
 public:
  using timer = std::pair<uint64_t, std::string>;  // when it is due, and its entry
  using timers_by_id = cow_map<uint64_t, timer>;

  timer_table() = default;
  explicit timer_table(timers_by_id all);

  void add(uint64_t id, timer t);
  // Removes the timer, and returns its entry.
  std::optional<std::string> take(uint64_t id);
  // The same for the earliest one, which must exist.
  std::string take_first();

  // 0 if there is no timer.
  uint64_t first_due() const { return by_time_.empty() ? 0 : by_time_.begin()->first; }
  size_t bytes() const { return bytes_; }
  void count_by(const entry_cost& cost);
  const timers_by_id& all() const { return timers_; }
  // When each timer is due, and its id.
  const std::set<std::pair<uint64_t, uint64_t>>& by_time() const { return by_time_; }
  uint64_t saved_bytes() const { return saved_bytes_; }

 private:
  void index(uint64_t id, const timer& t);

  timers_by_id timers_;
  // The rest is derived from that.
  std::set<std::pair<uint64_t, uint64_t>> by_time_;
  size_t bytes_ = 0;
  entry_cost cost_;
  uint64_t saved_bytes_ = 0;  // of the elements
};

}  // namespace troupe
