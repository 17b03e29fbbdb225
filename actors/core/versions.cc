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

// All members must have answered since the last offer changed: one may have stopped just before, to
// be rolled back.
bool version_offers::may_switch_by_itself(const membership& members, instant now) const {
  return std::ranges::all_of(members.nodes(), [&](const auto& member) {
    const node_id id = member.first;
    const auto* offer = offer_of(id, now);
    if (offer == nullptr || needs_order(*offer)) return false;
    return is_new_ || id == self_ || heard_.at(id).second >= changed_;
  });
}

machine_version version_offers::common(const membership& members, instant now) const {
  auto range = own_.supported;
  for (const auto& [id, member] : members.nodes()) {
    const auto* offer = offer_of(id, now);
    if (offer == nullptr) return {};
    range.oldest = std::max(range.oldest, offer->supported.oldest);
    range.newest = std::min(range.newest, offer->supported.newest);
  }
  return range.contains(range.newest) ? range.newest : machine_version();
}

machine_version version_offers::automatic(const membership& members, instant now) const {
  return may_switch_by_itself(members, now) ? common(members, now) : machine_version();
}

cluster_version version_offers::common_cluster_version(const membership& members,
                                                       instant now) const {
  auto common = own_.cluster;
  for (const auto& [id, member] : members.nodes()) {
    const auto* offer = offer_of(id, now);
    if (offer == nullptr) return cluster_version::none;
    common = std::min(common, offer->cluster);
  }
  return common;
}

cluster_version version_offers::automatic_cluster_version(const membership& members,
                                                          instant now) const {
  if (may_switch_by_itself(members, now)) return common_cluster_version(members, now);
  return is_new_ && skips_silent_ ? version_of_answering(members, now) : cluster_version::none;
}

// `none` if a member upgrades manually: a silent one may then have to stay on its release.
cluster_version version_offers::version_of_answering(const membership& members, instant now) const {
  auto common = own_.cluster;
  for (const auto& [id, member] : members.nodes())
    if (const auto* offer = offer_of(id, now))
      common = std::min(common, offer->on_order ? cluster_version::none : offer->cluster);
  return common;
}

std::optional<cluster_version> version_offers::supported_by(node_id id) const {
  if (id == self_) return own_.cluster;
  const auto it = heard_.find(id);
  return it != heard_.end() ? std::optional(it->second.first.cluster) : std::nullopt;
}

}  // namespace troupe::core
