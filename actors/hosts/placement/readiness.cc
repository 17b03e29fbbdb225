#include "actors/hosts/placement/readiness.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/hosts/placement/announcement_json.h"
#include "actors/operations/status/problem_summary.h"

namespace troupe::planning {
namespace {

// Empty if the group has its wanted replicas, or one on each host that could have one.
std::string why_group_is_incomplete(const cluster_state& cluster, const group_state& g) {
  for (const auto id : g.voters)
    if (cluster.hosts.at(id).life != liveness::up || g.failing.contains(id))
      return g.name + " lacks its replica on host " + std::to_string(id.value);
  const auto could_vote = [&](const auto& entry) {
    const auto& [id, h] = entry;
    return h.life == liveness::up && !h.is_drained && h.kinds.contains(g.kind) &&
           !g.voters.contains(id);
  };
  if (g.voters.size() < g.wanted_voters && std::ranges::any_of(cluster.hosts, could_vote))
    return g.name + " has too few replicas";
  return g.is_changing ? g.name + " is changing its members" : "";
}

}  // namespace

std::map<node_id, std::string> why_hosts_are_unready(const cluster_state& cluster, const plan& next,
                                                     bool is_paused) {
  std::map<node_id, std::string> reasons;
  const auto note = [&](const replica_move& m) {
    reasons.emplace(m.to, "is owed a replica of " + m.group);
  };
  for (const auto& [group, m] : cluster.running) note(m);
  if (!is_paused) std::ranges::for_each(next.moves, note);
  std::string incomplete_group;
  for (const auto& g : cluster.groups)
    if (incomplete_group.empty()) incomplete_group = why_group_is_incomplete(cluster, g);
  for (const auto& [id, h] : cluster.hosts) {
    // Until the links work, no move to the host is planned.
    for (const auto other : h.unreached) {
      reasons.emplace(other, "host " + std::to_string(id.value) + " does not reach it");
      reasons.emplace(id, "does not reach host " + std::to_string(other.value));
    }
    // This reason replaces any other.
    if (!incomplete_group.empty())
      reasons[id] = incomplete_group + (is_paused ? ", while moves are paused" : "");
  }
  return reasons;
}

std::string why_new_cluster_is_unready(const proto::Announcement& last, size_t expected_hosts) {
  const auto& hosts = last.hosts();
  const auto up = std::ranges::count(hosts, "up", &proto::Announcement::Host::state);
  const bool lacks_hosts = std::cmp_less(up, expected_hosts);
  const auto waiting =
      std::ranges::find_if(hosts, [](const auto& h) { return !h.awaits().empty(); });
  if (!lacks_hosts && waiting == hosts.end()) return "";
  if (is_outdated(last)) return "this host hears no planner";
  if (lacks_hosts)
    return absl::StrCat("the planner has seen ", up, " of the ", expected_hosts, " expected hosts");
  // A missing replica may only follow from an obstacle, such as a link that is down.
  constexpr int max_obstacles = 3;
  auto why = absl::StrCat("host ", waiting->id(), " waits: ", waiting->awaits());
  for (int i = 0; i < std::min(last.stuck_size(), max_obstacles); ++i)
    absl::StrAppend(&why, "; stuck: ", summary_of_problem(last.stuck(i).why()));
  return why;
}

}  // namespace troupe::planning
