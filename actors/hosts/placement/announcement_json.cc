#include "actors/hosts/placement/announcement_json.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace troupe::planning {

using json = nlohmann::json;

bool is_outdated(const proto::Announcement& last) {
  uint64_t allowed_ms = 10'000;
  for (const auto& host : last.hosts()) allowed_ms += host.replicas();
  return last.planner() == 0 || last.age_ms() >= allowed_ms;
}

std::string text_of(const proto::Announcement::Move& m) {
  return absl::StrCat(m.group(), m.from() != 0 ? absl::StrCat(" from host ", m.from()) : "",
                      m.to() != 0 ? absl::StrCat(" to host ", m.to()) : "", " (", m.reason(), ")");
}

std::string text_of(const proto::Announcement::Obstacle& stuck) {
  const auto more = stuck.count() - stuck.groups_size();
  return absl::StrCat(stuck.why(), stuck.groups().empty() ? "" : ": ",
                      absl::StrJoin(stuck.groups(), ", "),
                      more != 0 ? absl::StrCat(" and ", more, " more") : "");
}

nlohmann::json json_of(const proto::Announcement& last) {
  const auto& cluster_map = last.cluster_map();
  auto hosts = json::array(), running = json::array(), stuck = json::array();
  for (const auto& host : cluster_map.hosts()) {
    const auto found = std::ranges::find(last.hosts(), host.id(), &proto::Announcement::Host::id);
    const auto seen = found != last.hosts().end() ? *found : proto::Announcement::Host();
    hosts.push_back({{"id", host.id()},
                     {"address", host.address()},
                     {"zone", host.zone()},
                     {"state", seen.state().empty() ? "unknown" : seen.state()},
                     {"drained", std::ranges::count(cluster_map.drained(), host.id()) != 0},
                     {"replicas", seen.replicas()},
                     {"leads", seen.leads()}});
  }
  std::sort(hosts.begin(), hosts.end(),
            [](const json& a, const json& b) { return a["id"] < b["id"]; });
  for (const auto& m : last.running())
    running.push_back({{"group", m.group()},
                       {"from", m.from()},
                       {"to", m.to()},
                       {"reason", m.reason()},
                       {"text", text_of(m)}});
  for (const auto& s : last.stuck()) {
    const std::vector<std::string> groups(s.groups().begin(), s.groups().end());
    stuck.push_back(
        {{"why", s.why()}, {"count", s.count()}, {"groups", groups}, {"text", text_of(s)}});
  }
  return {{"planner", last.planner()},
          {"age_ms", last.age_ms()},
          {"outdated", is_outdated(last)},
          {"paused", cluster_map.paused()},
          {"hosts", hosts},
          {"running", running},
          {"waiting", last.waiting()},
          {"stuck", stuck},
          {"pinned", last.pinned().count()}};
}

}  // namespace troupe::planning
