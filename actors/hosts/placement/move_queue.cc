#include "actors/hosts/placement/move_queue.h"

#include <algorithm>

namespace troupe::planning {
namespace {

constexpr duration shortest_rest = std::chrono::seconds(1), longest_rest = std::chrono::minutes(10);
constexpr duration longest_rest_before_repair = std::chrono::seconds(30);

// The host that does the work.
node_id site_of(const replica_move& m) { return m.to ? m.to : m.from; }

}  // namespace

// Groups whose last move failed go last among the repairs, and among the other moves. A failure
// makes the target host rest, so a group that always fails would otherwise keep all other groups
// from that host.
void move_queue::set_waiting(const std::vector<replica_move>& moves) {
  waiting_.clear();
  for (const bool is_urgent : {true, false})
    for (const bool has_failed : {false, true})
      for (const auto& m : moves)
        if ((is_repair(m.why) || !m.to) == is_urgent &&
            failures_of_group_.contains(m.group) == has_failed)
          waiting_.push_back(m);
}

std::optional<replica_move> move_queue::begin_next(instant now) {
  if (running_.size() >= max_moves_at_once) return std::nullopt;
  const auto next = std::ranges::find_if(
      waiting_, [&](node_id site) { return !is_busy(site) && !is_resting(site, now); }, site_of);
  if (next == waiting_.end()) return std::nullopt;
  const auto& begun = running_[next->group] = *next;
  waiting_.erase(next);
  return begun;
}

// Only a successful move with a target clears the failures of its group and target. A cleanup has
// no target and often follows a failed move. If it cleared them, the rest would never grow.
void move_queue::finish(const std::string& group, const absl::Status& result, instant now) {
  const auto m = running_.extract(group).mapped();
  if (result.ok()) {
    failures_.erase(m.to);
    if (m.to) failures_of_group_.erase(m.group);
    return;
  }
  ++failures_of_group_[m.group];
  auto& f = failures_[site_of(m)];
  const auto rest = std::clamp(2 * f.rest, shortest_rest,
                               is_repair(m.why) ? longest_rest : longest_rest_before_repair);
  f = {m.group, std::string(result.message()), rest, now + rest};
}

duration move_queue::stall_timeout(const std::string& group) const {
  constexpr int max_doublings = 6;
  const int failed = failures_of_group_.contains(group) ? failures_of_group_.at(group) : 0;
  return std::chrono::seconds(15 << std::min(failed, max_doublings));
}

bool move_queue::is_resting(node_id host, instant now) const {
  return failures_.contains(host) && now < failures_.at(host).until;
}

bool move_queue::is_busy(node_id host) const {
  return std::ranges::any_of(running_, [host](const auto& m) { return site_of(m.second) == host; });
}

std::map<node_id, move_queue::failure> move_queue::failures(instant now) const {
  auto shown = failures_;
  std::erase_if(shown,
                [&](const auto& f) { return !is_resting(f.first, now) && !is_busy(f.first); });
  return shown;
}

}  // namespace troupe::planning
