#include "actors/entities/replica/entity_cache.h"

#include <algorithm>
#include <utility>

#include "proto/check.h"

namespace troupe::entity_detail {

std::unique_ptr<entity_cache::value> entity_cache::take(const entity_id& entity,
                                                        const std::optional<std::string>& state) {
  const auto found = entries_.extract(entity);
  if (!found) return nullptr;
  bytes_ -= found.mapped().bytes;
  return found.mapped().state == state ? std::move(found.mapped().kept) : nullptr;
}

bool entity_cache::make_room(size_t bytes, log_time now) {
  const auto worth = [now](const auto& e) -> size_t {
    return e.second.last_used + idle_ms < now ? 0 : e.second.bytes;
  };
  while (!entries_.empty() && (entries_.size() >= max_values_ || bytes_ + bytes > max_bytes)) {
    const auto least = std::ranges::min_element(entries_, {}, worth);
    if (2 * worth(*least) >= bytes) return false;
    bytes_ -= least->second.bytes;
    entries_.erase(least);
  }
  return true;
}

void entity_cache::keep(const entity_id& entity, std::string state, std::unique_ptr<value> kept,
                        size_t bytes, log_time now) {
  TROUPE_CHECK(!entries_.contains(entity),
               "a handler takes its entity's value before it keeps one");
  if (!make_room(bytes, now)) return;
  entries_[entity] = {std::move(state), std::move(kept), bytes, now};
  bytes_ += bytes;
}

}  // namespace troupe::entity_detail
