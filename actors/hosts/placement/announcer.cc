#include "actors/hosts/placement/announcer.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/hosts/placement/readiness.h"

namespace troupe::planning {
namespace {

proto::Announcement::Obstacle obstacle_of(const std::string& why,
                                          const std::vector<std::string>& groups) {
  constexpr size_t max_named = 5;
  proto::Announcement::Obstacle obstacle;
  obstacle.set_why(why);
  obstacle.set_count(groups.size());
  for (size_t i = 0; i < std::min(groups.size(), max_named); ++i) obstacle.add_groups(groups[i]);
  return obstacle;
}

void add_obstacles(const pass_result& pass, instant now, proto::Announcement& to) {
  constexpr int max_obstacles = 50;
  const auto add = [&](const std::string& why, const std::vector<std::string>& groups) {
    if (to.stuck_size() < max_obstacles) *to.add_stuck() = obstacle_of(why, groups);
  };
  if (!pass.groups.lost.empty()) add("no host that answers has a replica", pass.groups.lost);
  for (const auto& [why, groups] : pass.next.stuck) add(why, groups);
  for (const auto& [group, why] : pass.failed_jobs) add(why, {group});
  for (const auto& [host, f] : pass.moves.failures(now))
    add(absl::StrCat("the last move at host ", host.value, " has failed: ", f.why), {f.group});
  for (const auto& [id, host] : pass.seen.cluster.hosts)
    for (const auto other : host.unreached)
      add(absl::StrCat("host ", id.value, " does not reach host ", other.value), {});
}

}  // namespace

proto::Announcement::Move to_proto(const replica_move& m) {
  proto::Announcement::Move out;
  out.set_group(m.group);
  out.set_from(m.from.value);
  out.set_to(m.to.value);
  out.set_reason(name_of(m.why));
  return out;
}

proto::Announcement announcement_of(const pass_result& pass, instant now) {
  proto::Announcement news;
  auto awaited = why_hosts_are_unready(pass.seen.cluster, pass.next, pass.is_paused);
  for (const auto& [id, count] : pass.seen.counts)
    (*news.add_hosts() = count).set_awaits(awaited[id]);
  if (!pass.groups.missing.empty())
    for (auto& host : *news.mutable_hosts())
      host.set_awaits("no host that answers has a replica of " + pass.groups.missing);
  // A move that has ended during the pass may not show in the counts yet.
  auto running = pass.moves.running();
  running.insert(pass.seen.cluster.running.begin(), pass.seen.cluster.running.end());
  for (const auto& [group, m] : running) *news.add_running() = to_proto(m);
  news.set_waiting(std::ranges::count_if(
      pass.next.moves, [&](const auto& m) { return !running.contains(m.group); }));
  add_obstacles(pass, now, news);
  if (!pass.groups.pinned.empty())
    *news.mutable_pinned() = obstacle_of("pinned", pass.groups.pinned);
  return news;
}

}  // namespace troupe::planning
