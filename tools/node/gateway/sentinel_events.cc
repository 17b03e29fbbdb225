#include "tools/node/gateway/sentinel_events.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "tools/node/kv/types/glob.h"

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

std::vector<sentinel_events::event> sentinel_events::on_instances(
    const std::map<instance, bool>& listed, instant now) {
  constexpr size_t max_instances = 1024;  // removed members stay down for ever
  if (instances_.size() > max_instances)
    std::erase_if(instances_, [](const auto& known) { return known.second.is_down; });
  std::vector<event> events;
  const bool is_first = instances_.empty();
  for (const auto& [one, answers] : listed)
    if (instances_.try_emplace(one).second && !is_first)
      publish(one.kind == instance::replica ? "+slave" : "+sentinel", one, events);
  for (auto& [one, h] : instances_) {
    const bool is_master = one.kind == instance::replica && last_ == endpoint{one.host, one.port};
    const bool answers = listed.contains(one) && listed.at(one);
    h.lost_at = answers ? std::nullopt : std::optional(h.lost_at.value_or(now));
    const bool is_down = !is_master && h.lost_at && now - *h.lost_at >= down_after;
    if (std::exchange(h.is_down, is_down) != is_down)
      publish(is_down ? "+sdown" : "-sdown", one, events);
  }
  return events;
}

void sentinel_events::publish(const std::string& channel, const instance& about,
                              std::vector<event>& to) const {
  if (!last_) return;
  const auto& [kind, host, port] = about;
  for (const auto& name : names_)
    to.push_back({channel, absl::StrCat(kind == instance::replica ? "slave " : "sentinel ", host,
                                        ":", port, " ", host, " ", port, " @ ", name, " ",
                                        last_->host, " ", last_->port)});
}

}  // namespace troupe::tools
