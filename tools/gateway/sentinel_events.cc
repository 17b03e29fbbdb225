#include "tools/gateway/sentinel_events.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "tools/kv/types/glob.h"

namespace troupe::tools {

bool sentinel_events::are_wanted_by(kv::arguments subscription) {
  while (!subscription.done())
    if (match(subscription.take())) return true;
  return false;
}

bool sentinel_events::match(std::string_view pattern) {
  constexpr std::string_view channels[] = {"+switch-master", "+slave", "+sentinel", "+sdown",
                                           "-sdown"};
  // The limits of a subscription are checked later.
  return pattern.size() <= 256 &&
         std::ranges::any_of(channels, [&](auto name) { return kv::glob_match(pattern, name); });
}

void sentinel_events::on_query(std::string_view name, instant now) {
  asked_at_ = now;
  constexpr size_t max_names = 64, max_name_bytes = 256;
  if (names_.size() < max_names && name.size() <= max_name_bytes) names_.emplace(name);
}

std::vector<sentinel_events::event> sentinel_events::on_master(
    const std::optional<endpoint>& master, instant now) {
  const auto words = [](const endpoint& e) { return absl::StrCat(e.host, " ", e.port); };
  std::vector<event> events;
  if (!master) {
    switch_at_.reset();
    if (!lost_at_) lost_at_ = now;
    if (!last_ || is_down_ || now - *lost_at_ < down_after) return events;
    is_down_ = true;
    for (const auto& name : names_)
      events.push_back({"+sdown", absl::StrCat("master ", name, " ", words(*last_))});
    return events;
  }
  // If this node has seen no master yet, its clients may know an earlier one from another node.
  const bool switches = last_ != master && (last_ || lost_at_);
  if (switches && !switch_at_ && now < asked_at_ + search_time) switch_at_ = now + search_time;
  if (switches && now < switch_at_) return events;
  switch_at_.reset();
  const endpoint old = last_.value_or(*master);
  for (const auto& name : names_) {
    if (switches) {
      events.push_back(
          {"+switch-master", absl::StrCat(name, " ", words(old), " ", words(*master))});
      // node-redis listens for this one, and not for the one before.
      events.push_back({"+slave", absl::StrCat("slave ", old.host, ":", old.port, " ", words(old),
                                               " @ ", name, " ", words(*master))});
    } else if (is_down_) {
      events.push_back({"-sdown", absl::StrCat("master ", name, " ", words(*master))});
    }
  }
  last_ = master;
  lost_at_.reset();
  is_down_ = false;
  return events;
}

}  // namespace troupe::tools
