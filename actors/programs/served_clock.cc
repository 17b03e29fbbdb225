#include "actors/programs/served_clock.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>

#include "proto/check.h"
#include "proto/ids.h"

namespace troupe {

// Nobody knows how long the earlier leader served after its last batch, so none of that counts.
void served_clock::set_leader(leader_id leader) {
  if (leader != leader_id{term(term_), node_id(leader_)}) note_outage();
  term_ = leader.in.value;
  leader_ = leader.node.value;
}

uint64_t served_clock::advance(log_time to) {
  const uint64_t gap = std::max(to.value, last_) - last_;
  const uint64_t served = std::exchange(is_outage_, false) ? 0 : at(to).value - now().value;
  TROUPE_CHECK(served <= gap, "served time never runs faster than log time");
  last_ += gap;
  if (has_begun_) outages_ms_ += gap - served;
  std::erase_if(windows_, [this](const auto& window) { return window.second <= now().value; });
  return gap - served;
}

served_time served_clock::at(log_time next) const {
  const bool is_late = due() && next > due() + max_delay_ms;
  return is_late || next.value < last_ ? now() : now() + (next.value - last_);
}

void served_clock::open_window(uint64_t ms) {
  if (has_begun_) windows_[ms] = now().value + ms;
}

log_time served_clock::due() const {
  if (windows_.empty()) return {};
  const uint64_t shortest_ms = windows_.begin()->first;
  return log_time(last_ + std::max(shortest_ms / intervals_per_window, min_interval_ms));
}

}  // namespace troupe
