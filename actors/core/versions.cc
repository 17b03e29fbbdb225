#include "actors/core/versions.h"

#include <algorithm>

namespace troupe::core {

void version_offers::hear(node_id from, const version_offer& offer, instant now) {
  auto& last = heard_[from];
  if (last.first != offer) changed_ = now;
  last = {offer, now};
}

const version_offer* version_offers::offer_of(node_id id, instant now) const {
  if (id == self_) return &own_;
  const auto it = heard_.find(id);
  return it != heard_.end() && now <= it->second.second + lifetime_ ? &it->second.first : nullptr;
}

std::string version_offers::obstacle(machine_version to, const membership& members,
                                     instant now) const {
  for (const auto& [id, member] : members.nodes()) {
    const auto* offer = offer_of(id, now);
    if (offer != nullptr && offer->supported.contains(to)) continue;
    return "requires version " + std::to_string(to.value) + "; node " + std::to_string(id.value) +
           (offer != nullptr ? " supports " + offer->supported.text() : " does not answer");
  }
  return "";
}

bool version_offers::is_unopposed(machine_version to, const membership& members,
                                  instant now) const {
  return std::ranges::all_of(members.nodes(), [&](const auto& member) {
    const auto* offer = offer_of(member.first, now);
    return offer == nullptr || offer->supported.contains(to);
  });
}

machine_version version_offers::automatic(const membership& members, bool is_new,
                                          instant now) const {
  auto common = own_.supported;
  for (const auto& [id, member] : members.nodes()) {
    const auto* offer = offer_of(id, now);
    if (offer == nullptr || (offer->on_order && !is_new)) return {};
    if (id != self_ && !is_new && heard_.at(id).second < changed_) return {};
    common.oldest = std::max(common.oldest, offer->supported.oldest);
    common.newest = std::min(common.newest, offer->supported.newest);
  }
  return common.contains(common.newest) ? common.newest : machine_version();
}

}  // namespace troupe::core
