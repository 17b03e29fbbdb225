#include "testing/groups/manual_operator.h"

#include <algorithm>
#include <utility>

#include "proto/trace.h"

namespace troupe::sim {

manual_operator::manual_operator(const scenario& s, cluster& all)
    : removes_groups_(s.removes_groups), cluster_(all) {
  for (size_t number = 1; number <= s.other_groups; ++number)
    plans_.emplace_back(all, name_of_further_group(number), some_hosts());
  for (const auto id : hosts_) disks_[id] = all.at(id).disks();
}

std::vector<further_group> manual_operator::groups() const {
  std::vector<further_group> all;
  all.reserve(plans_.size());
  for (const auto& plan : plans_) all.push_back({&plan.of(), plan.is_removed()});
  return all;
}

std::set<node_id> manual_operator::some_hosts() {
  const auto count = chance_.chance(0.7) ? 3 : chance_.between(1, hosts_.size());
  std::set<node_id> chosen;
  while (chosen.size() < std::min<size_t>(count, hosts_.size())) chosen.insert(any_host());
  return chosen;
}

// The replicas on a lost disk are removed first.
void manual_operator::pursue() {
  for (const auto id : hosts_) {
    cluster_.host_at(id).order_main_replica();
    if (std::exchange(disks_[id], cluster_.at(id).disks()) == cluster_.at(id).disks()) continue;
    for (auto& plan : plans_)
      if (plan.hosts().contains(id)) plan.move(id, {});
  }
  for (auto& plan : plans_) plan.pursue();
}

std::optional<duration> manual_operator::draw_change_interval() {
  if (!chance_.chance(0.5)) return std::nullopt;
  return std::chrono::milliseconds(400);
}

void manual_operator::change() {
  auto& plan = chance_.one_of(plans_);
  if (!plan.is_done()) return;
  if (plan.is_removed()) {
    plan = placement_plan(cluster_, plan.of().name, some_hosts());
    return;
  }
  ++moves_;
  if (removes_groups_ && chance_.chance(0.2)) {
    TROUPE_EVENT(debug) << "SIM " << plan.of().name << " is removed";
    return plan.remove();
  }
  const auto from = any_host(), to = any_host();
  const auto& has = plan.hosts();
  if (!has.contains(to))
    plan.move(has.contains(from) ? from : node_id(), to);
  else if (has.contains(from) && has.size() > 2)
    plan.move(from, {});
  else
    --moves_;
}

bool manual_operator::can_lose(node_id id) const {
  const auto is_known = [this](node_id host) {
    return disks_.at(host) == cluster_.at(host).disks();
  };
  return std::ranges::all_of(hosts_, is_known) &&
         std::ranges::all_of(plans_, [id](const auto& plan) { return plan.can_lose(id); });
}

std::string manual_operator::obstacle() const {
  for (const auto& plan : plans_)
    if (!plan.is_done()) return "the plan for " + plan.of().name + " is not done";
  return "";
}

}  // namespace troupe::sim
