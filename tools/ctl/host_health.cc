#include "tools/ctl/host_health.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/board/health.h"
#include "tools/status/json_text.h"

namespace troupe::tools {
namespace {

// Empty when the group takes writes. A sleeping leader has not noticed a full disk yet.
std::string outage_of_group(const hosts_survey& s, const host_survey& group) {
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

std::string problem_of_replica(const replica_info* own, const replica_info& leader, node_id id) {
  if (own == nullptr) return "has no replica";
  if (!own->failure().empty()) return "has failed: " + own->failure();
  if (own->cluster() != 0 && own->cluster() != leader.cluster())
    return "has a replica of another group of this name";
  for (const auto& follower : leader.followers())
    if (follower.id() == id.value)
      if (const auto* why = problem_of_follower(follower.state())) return why;
  return own->obstacle().empty() ? "" : "takes no writes: " + own->obstacle();
}

// Of a group that takes writes. A host that does not answer is reported once, by itself.
std::string problem_of_group(const host_survey& group) {
  const auto& leader = *group.at(group.leader());
  const auto members = members_in(leader);
  for (const auto& [id, member] : members.nodes())
    if (auto why = group.has_answered(id) ? problem_of_replica(group.at(id), leader, id) : "";
        !why.empty())
      return absl::StrCat("is degraded: host ", id.value, " ", why);
  return members.joint() ? "has an unfinished membership change" : "";
}

}  // namespace

hosts_survey by_group(host_addresses known, host_survey all,
                      const std::vector<std::string>& names) {
  hosts_survey s{std::move(known), std::move(all), {}};
  for (const auto& name : names) s.groups[name];
  for (auto& [host, reply] : s.hosts.replies) {
    for (auto& r : *reply.mutable_replicas()) {
      auto& group = s.groups[r.group().name()];
      *group.replies[host].add_replicas() = std::move(r);
    }
    reply.clear_replicas();
  }
  for (auto& [name, group] : s.groups)
    for (const auto& [host, reply] : s.hosts.replies) group.replies[host];
  return s;
}

hosts_health assess(const hosts_survey& s) {
  hosts_health h;
  for (const auto& [id, address] : s.known) {
    if (!s.hosts.has_answered(id))
      h.hosts[id] = "does not answer";
    else if (s.hosts.replies.at(id).disk_full())
      h.hosts[id] = "has a full disk";
  }
  size_t serving = 0;
  for (const auto& [name, group] : s.groups) {
    const auto outage = outage_of_group(s, group);
    serving += outage.empty() ? 1 : 0;
    auto problem = outage.empty() ? problem_of_group(group) : "is unavailable: " + outage;
    if (!problem.empty()) h.groups[name] = std::move(problem);
  }
  if (!h.hosts.empty() || !h.groups.empty()) h.is = health::level::degraded;
  if (serving < s.groups.size()) h.is = health::level::unavailable;
  h.summary = absl::StrCat(serving, " of ", s.groups.size(), " groups take writes, ",
                           s.hosts.replies.size(), " of ", s.known.size(), " hosts answer");
  return h;
}

// A failure may quote what a machine threw, which must not control a terminal.
std::string health_text(const hosts_health& h) {
  auto text = absl::StrCat(level_name(h.is), ": ", h.summary, "\n");
  for (const auto& [id, problem] : h.hosts)
    absl::StrAppend(&text, "host ", id.value, " ", problem, "\n");
  for (const auto& [name, problem] : h.groups)
    absl::StrAppend(&text, "group ", absl::CHexEscape(absl::StrCat(name, " ", problem)), "\n");
  return text;
}

std::string health_json(const hosts_health& h) {
  auto problems = nlohmann::json::object();
  for (const auto& [id, problem] : h.hosts) problems[absl::StrCat(id.value)] = problem;
  return json_text({{"health", level_name(h.is)},
                    {"summary", h.summary},
                    {"problems", problems},
                    {"groups", nlohmann::json(h.groups)}});
}

}  // namespace troupe::tools
