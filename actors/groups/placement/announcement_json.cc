#include "actors/groups/placement/announcement_json.h"

#include <algorithm>
#include <string>
#include <vector>

namespace troupe::planning {

using json = nlohmann::json;

nlohmann::json json_of(const proto::Announcement& last) {
  const auto& directory = last.directory();
  auto hosts = json::array(), running = json::array(), stuck = json::array();
  for (const auto& host : directory.hosts()) {
    const auto found = std::ranges::find(last.hosts(), host.id(), &proto::Announcement::Host::id);
    const auto seen = found != last.hosts().end() ? *found : proto::Announcement::Host();
    hosts.push_back({{"id", host.id()},
                     {"address", host.address()},
                     {"zone", host.zone()},
                     {"state", seen.state().empty() ? "unknown" : seen.state()},
                     {"drained", std::ranges::count(directory.drained(), host.id()) != 0},
                     {"replicas", seen.replicas()},
                     {"leads", seen.leads()}});
  }
  for (const auto& m : last.running())
    running.push_back(
        {{"group", m.group()}, {"from", m.from()}, {"to", m.to()}, {"reason", m.reason()}});
  for (const auto& s : last.stuck()) {
    const std::vector<std::string> groups(s.groups().begin(), s.groups().end());
    stuck.push_back({{"why", s.why()}, {"count", s.count()}, {"groups", groups}});
  }
  return {{"planner", last.planner()},
          {"age_ms", last.age_ms()},
          {"paused", directory.paused()},
          {"hosts", hosts},
          {"running", running},
          {"waiting", last.waiting()},
          {"stuck", stuck}};
}

}  // namespace troupe::planning
