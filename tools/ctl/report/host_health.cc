#include "tools/ctl/report/host_health.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/entities/program/keys.h"
#include "actors/protocol/board/health.h"

namespace troupe::tools {
namespace {

// Empty when the group takes writes. A sleeping leader has not noticed a full disk yet.
std::string outage_of_group(const all_groups& s, const host_survey& group) {
  if (!group.newest()) return "no host that answers has a replica";
  const auto leader = group.leader();
  if (!leader) return "no leader";
  const auto& led = *group.at(leader);
  if (!led.obstacle().empty()) return led.obstacle();
  const auto has_space = [&](node_id id) {
    return !s.hosts.has_answered(id) || !s.hosts.replies.at(id).disk_full();
  };
  const bool commits = members_in(led).satisfied(core::quorum_kind::write, has_space);
  return commits && has_space(leader) ? "" : no_space_for_writes;
}

constexpr char unrelated_replica[] = "has a replica of another group of this name";

std::string problem_of_replica(const replica_info* own, const replica_info& leader, node_id id) {
  if (own == nullptr) return "has no replica";
  if (!own->failure().empty()) return "has failed: " + own->failure();
  if (is_unrelated(*own, leader)) return unrelated_replica;
  for (const auto& follower : leader.followers())
    if (follower.id() == id.value)
      if (const auto* why = problem_of_follower(follower.state())) return why;
  if (!own->obstacle().empty()) return "takes no writes: " + own->obstacle();
  return own->problem().empty() ? "" : "reports: " + own->problem();
}

// Of a group that takes writes. A host that does not answer is reported once, by itself. Each
// problem is named with its first host: only a leader knows some, and no other may hide them.
std::string problem_of_group(const host_survey& group) {
  const auto& leader = *group.at(group.leader());
  const auto members = members_in(leader);
  std::set<std::string> named;
  std::string text;
  for (const auto& [id, member] : members.nodes())
    if (auto why = group.has_answered(id) ? problem_of_replica(group.at(id), leader, id) : "";
        !why.empty() && named.insert(why).second)
      absl::StrAppend(&text, text.empty() ? "is degraded: host " : "; host ", id.value, " ", why);
  if (!text.empty()) return text;
  for (const auto& [id, reply] : group.replies)
    if (const auto* r = group.at(id); r != nullptr && is_unrelated(*r, leader))
      return absl::StrCat("is degraded: host ", id.value, " ", unrelated_replica);
  return members.joint() ? "has an unfinished membership change" : "";
}

// The planner removes a voter that has lost its data before it adds another one. A group that has a
// replica on each host that could have one is whole.
std::string lack_of_voters(const all_groups& s, const host_survey& group,
                           const proto::ClusterMap& cluster_map) {
  const auto& leader = *group.at(group.leader());
  const auto voters = members_in(leader).voters();
  const auto wanted =
      wanted_voters(cluster_map, s.hosts.replies.at(group.leader()), leader.group());
  const auto could_vote = [&](const auto& host) {
    return !voters.contains(host.first) && !is_drained(cluster_map, host.first) &&
           std::ranges::count(host.second.kinds(), leader.group().kind(),
                              &proto::HostReply::Kind::name) != 0;
  };
  if (voters.size() >= wanted || std::ranges::none_of(s.hosts.replies, could_vote)) return "";
  return absl::StrCat("is degraded: it has ", voters.size(), " of ", wanted, " voters");
}

}  // namespace

all_groups with_all_shards(all_groups s) {
  for (const auto& [id, reply] : s.hosts.replies)
    for (const auto& kind : reply.kinds())
      for (size_t i = 0; i < entity_detail::shards_of_kind(kind.name()); ++i)
        s.groups.try_emplace(entity_detail::group_of_shard(i));
  return s;
}

health assess(const all_groups& s, const proto::ClusterMap* cluster_map) {
  health h;
  auto& of_groups = h.groups.emplace();
  for (const auto& [id, address] : s.known) {
    if (!s.hosts.has_answered(id))
      h.problems[id] = "does not answer";
    else if (s.hosts.replies.at(id).disk_full())
      h.problems[id] = "has a full disk";
  }
  size_t serving = 0;
  for (const auto& [name, group] : s.groups) {
    if (const auto* known = group.bootstrapped())
      for (const auto& member : known->members().nodes())
        if (const node_id id(member.id()); !s.known.contains(id))
          h.problems[id] = "is forgotten, but still a member of groups";
    const auto outage = outage_of_group(s, group);
    serving += outage.empty() ? 1 : 0;
    auto problem = outage.empty() ? problem_of_group(group) : "is unavailable: " + outage;
    if (problem.empty() && cluster_map != nullptr) problem = lack_of_voters(s, group, *cluster_map);
    if (!problem.empty()) of_groups[name] = std::move(problem);
  }
  if (!h.problems.empty() || !of_groups.empty()) h.is = health::level::degraded;
  if (serving < s.groups.size()) h.is = health::level::unavailable;
  h.summary = absl::StrCat(serving, " of ", s.groups.size(), " groups take writes, ",
                           s.hosts.replies.size(), " of ", s.known.size(), " hosts answer");
  return h;
}

}  // namespace troupe::tools
