#include "actors/core/roster.h"

#include <algorithm>

namespace troupe::core {

roster::roster(const std::vector<std::pair<log_id, membership>>& in_log) : roster() {
  in_force_.insert(in_force_.end(), in_log.begin(), in_log.end());
}

void roster::adopt(const log_id& at, const membership& members) {
  if (this->at() < at) in_force_.emplace_back(at, members);
}

const std::pair<log_id, membership>& roster::newest_up_to(log_index index) const {
  return *std::ranges::find_if(in_force_.rbegin(), std::prev(in_force_.rend()),
                               [&](const auto& one) { return one.first.index <= index; });
}

founding_id roster::founding_up_to(log_index index) const {
  const auto has_id = [&](const auto& one) {
    return one.first.index <= index && one.second.founding();
  };
  return std::ranges::find_if(in_force_.rbegin(), std::prev(in_force_.rend()), has_id)
      ->second.founding();
}

bool roster::was_alone(node_id id, leader_id leader) const {
  for (auto it = in_force_.rbegin(); it != in_force_.rend(); ++it) {
    const auto& [at, members] = *it;
    if (members.nodes().size() != 1 || !members.is_voter(id)) return false;
    // This one was effective when that leadership began.
    if (at.leader != leader) return true;
  }
  return false;
}

bool roster::may_stand(node_id id, log_index committed) const {
  for (size_t i = in_force_.size(); i-- > 0;) {
    const auto& [at, members] = in_force_[i];
    if (members.is_voter(id)) return true;
    if (at.index <= committed) return false;
  }
  return false;
}

bool roster::never_campaigns(node_id id) const {
  const auto last = std::ranges::find_if(in_force_.rbegin(), in_force_.rend(),
                                         [id](const auto& one) { return one.second.is_voter(id); });
  return last != in_force_.rend() && !last->second.may_lead(id);
}

bool roster::names(node_id id, uint64_t incarnation) const {
  return std::ranges::any_of(
      in_force_, [&](const auto& at) { return at.second.incarnation_of(id) == incarnation; });
}

void roster::truncate_after(log_index last_kept) {
  while (at().index > last_kept) in_force_.pop_back();
}

}  // namespace troupe::core
