#include "actors/protocol/context/handler_holds.h"

#include <iterator>

namespace troupe {

void handler_holds::add(harm h, bool is_crash, const std::set<node_id>& earlier, instant now) {
  const std::lock_guard lock(mutex_);
  auto& added = holds_[h];
  added.is_crash |= is_crash;
  added.earlier.insert(earlier.begin(), earlier.end());
  added.renewed = now;
  is_empty_ = false;
}

bool handler_holds::renew(harm h, instant now) {
  const std::lock_guard lock(mutex_);
  const auto found = holds_.find(h);
  if (found == holds_.end()) return false;
  found->second.renewed = now;
  return true;
}

void handler_holds::clear() {
  const std::lock_guard lock(mutex_);
  holds_.clear();
  is_empty_ = true;
}

node_id handler_holds::victim_of(uint32_t type, instant now) {
  const std::lock_guard lock(mutex_);
  std::erase_if(holds_, [now](const auto& entry) {
    const auto& h = entry.second;
    return now >= h.renewed + lifetime + std::ssize(h.earlier) * resume_interval;
  });
  is_empty_ = holds_.empty();
  int hangs = 0;
  for (const auto& [of, h] : holds_)
    if (of.type == type && (h.is_crash || ++hangs == 2)) return of.at;
  return {};
}

}  // namespace troupe
