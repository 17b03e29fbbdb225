#include "actors/core/registrar.h"

#include <algorithm>
#include <utility>

namespace troupe::core {

void registrar::on_incarnation(const membership& members, node_id id, uint64_t incarnation) {
  if (incarnation != 0 && members.contains(id) && members.incarnation_of(id) == 0)
    incarnations_.emplace(id, incarnation);
}

// A node that started empty has no older copy.
bool registrar::on_start(const membership& members, node_id id, const log_id& last) {
  if (!last || !members.contains(id) || last < members.directory_of(id).acknowledged) return false;
  auto& known = starts_[id];
  return std::exchange(known, std::max(known, last)) < last;
}

std::set<node_id> registrar::unregistered() const {
  std::set<node_id> ids;
  for (const auto& [id, incarnation] : incarnations_) ids.insert(id);
  return ids;
}

membership registrar::known(const membership& members) const {
  auto nodes = members.nodes();
  for (const auto& [id, incarnation] : incarnations_)
    if (nodes.contains(id)) nodes[id].incarnation = incarnation;
  return members.with_nodes(std::move(nodes));
}

membership registrar::take_incarnations(const membership& members) {
  auto next = known(members);
  incarnations_.clear();
  return next;
}

std::optional<membership> registrar::take_starts(const membership& members,
                                                 absl::FunctionRef<log_id(node_id)> held) {
  // Without an incarnation, an empty directory could not be told from an old one.
  std::erase_if(starts_,
                [&](const auto& start) { return members.incarnation_of(start.first) == 0; });
  const auto has_written = [&](const auto& start) { return start.second < held(start.first); };
  if (std::ranges::none_of(starts_, has_written)) return std::nullopt;
  auto nodes = members.nodes();
  for (const auto& start : starts_)
    if (has_written(start)) nodes.at(start.first).acknowledged = held(start.first);
  std::erase_if(starts_, has_written);
  return members.with_nodes(std::move(nodes));
}

membership with_founder(const membership& current, const membership& next, log_time now) {
  auto nodes = next.nodes();
  for (auto& [id, node] : nodes) {
    const auto before = current.nodes().find(id);
    if (before == current.nodes().end()) continue;
    const auto& old = before->second;
    const bool alone = current.nodes().size() == 1;
    if (!alone && !old.founded) continue;
    // Only a node that has answered gets a start registered.
    const bool found = alone || old.acknowledged != node.acknowledged;
    if (old.address != node.address)
      node.founded = member::moved;
    else if (found && (!old.founded || old.founded == member::moved))
      node.founded = now;
  }
  return next.with_nodes(std::move(nodes));
}

}  // namespace troupe::core
