#include "actors/hosts/all_groups.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/hosts/last_announcement.h"

namespace troupe {
namespace {

bool serves_without(const all_groups& s, const host_survey& group, node_id host) {
  const auto* best = group.leader() ? group.at(group.leader()) : group.bootstrapped();
  if (best == nullptr) return group.has_answered(host) && group.at(host) == nullptr;
  const auto serves = [&](node_id id) {
    const auto* r = group.at(id);
    return id != host && runs_as_member(r, *best, id) && r->obstacle().empty() &&
           members_in(*r).is_voter(id) && !s.hosts.replies.at(id).is_stopping() &&
           !s.hosts.replies.at(id).disk_full();
  };
  const auto members = members_in(*best);
  return !members.is_voter(host) || members.can_serve(serves);
}

}  // namespace

all_groups by_group(host_addresses known, host_survey all, const std::vector<std::string>& names) {
  all_groups s{std::move(known), std::move(all), {}};
  for (const auto& name : names) s.groups[name];
  for (auto& [host, reply] : s.hosts.replies) {
    for (auto& r : *reply.mutable_replicas()) {
      auto& group = s.groups[r.group().name()];
      *group.replies[host].add_replicas() = std::move(r);
    }
    reply.clear_replicas();
  }
  for (auto& [name, group] : s.groups) {
    for (const auto& [host, reply] : s.hosts.replies) group.replies[host];
    group.find_foreign(s.hosts);
  }
  return s;
}

all_groups survey_all(group_admin admin) {
  auto all = admin.look_for("");
  return by_group(admin.known(), std::move(all), {});
}

std::string why_needed(const all_groups& s, node_id host) {
  constexpr size_t max_named = 5;
  if (s.hosts.replies.empty()) return "no host answers";
  std::vector<std::string> named;
  size_t count = 0;
  for (const auto& [name, group] : s.groups)
    if (!serves_without(s, group, host) && count++ < max_named) named.push_back(name);
  if (count == 0) return "";
  return absl::StrCat(count, " of ", s.groups.size(), " groups have no quorum without host ",
                      host.value, ": ", absl::StrJoin(named, ", "),
                      count > max_named ? ", ..." : "");
}

bool is_complete(const all_groups& s) {
  for (const auto& [host, reply] : s.hosts.replies)
    for (const auto other : reply.reached())
      if (!s.hosts.has_answered(node_id(other))) return false;
  return !s.hosts.replies.empty();
}

std::set<std::string> groups_down_everywhere(const all_groups& s) {
  if (!is_complete(s)) return {};
  std::set<std::string> down;
  bool has_service = false;
  for (const auto& [name, group] : s.groups) {
    const auto serves = [&survey = group](const auto& entry) {
      const auto* r = survey.at(entry.first);
      return r != nullptr && r->failure().empty() && r->obstacle().empty() &&
             members_in(*r).is_voter(entry.first);
    };
    if (std::ranges::any_of(group.replies, serves))
      has_service |= name != system_group;
    else
      down.insert(name);
  }
  return has_service ? down : std::set<std::string>();
}

}  // namespace troupe
