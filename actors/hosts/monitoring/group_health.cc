#include "actors/hosts/monitoring/group_health.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/operations/monitoring/health.h"

namespace troupe::monitoring {
namespace {

uint64_t own_lag(const metrics& m) {
  return m.cluster_committed.value - std::min(m.cluster_committed, m.applied).value;
}

uint64_t lag_of(const metrics& m) {
  auto lag = own_lag(m);
  for (const auto& [id, follower] : m.replication)
    lag = std::max(lag, m.last.index.value - std::min(m.last.index, follower.matched).value);
  return lag;
}

std::string why_degraded(const metrics& m, const host_facts& host) {
  if (!m.machine.problem.empty()) return m.machine.problem;
  if (m.machine.disputed) return "the members' states differ";
  if (m.lost) return "the log is being repaired";
  for (const auto& [id, member] : m.members.nodes())
    if (!host.answering.contains(id)) return absl::StrCat("host ", id.value, " does not answer");
  for (const auto& [id, follower] : m.replication)
    if (follower.state == "unreachable" || follower.state == "refuses" ||
        follower.state == "replaced")
      return absl::StrCat("the replica on host ", id.value, ": ", std::string(follower.state));
  return "";
}

std::pair<group_state, std::string> state_of(const metrics& m, bool is_founder,
                                             const host_facts& host) {
  auto obstacle = hindrance(m, {}, host.now, host.config.timing);
  if (m.life > node_life::running || !m.machine.halted.empty())
    return {group_state::failed, std::move(obstacle)};
  if (!m.members.is_voter(m.id) && !(is_founder && m.members.empty()))
    return {group_state::joining, "it is no voter"};
  if (obstacle.empty() && own_lag(m) > host.config.limits.caught_up_within)
    obstacle = "it is catching up";
  if (!obstacle.empty()) return {group_state::unavailable, std::move(obstacle)};
  auto problem = why_degraded(m, host);
  const auto state = problem.empty() ? group_state::healthy : group_state::degraded;
  return {state, std::move(problem)};
}

}  // namespace

const char* name_of(group_state state) {
  constexpr const char* names[] = {"failed", "unavailable", "degraded", "joining", "healthy"};
  return names[static_cast<size_t>(state)];
}

group_health assess_replica(const metrics& m, bool is_founder, const host_facts& host) {
  auto [state, problem] = state_of(m, is_founder, host);
  return {.state = state,
          .problem = std::move(problem),
          .leader = m.leader.node,
          .voters = m.members.voters(),
          .is_asleep = m.asleep,
          .applied = m.applied,
          .has_unapplied = own_lag(m) > 0,
          .lag = lag_of(m)};
}

bool is_worse(const group_health& a, const group_health& b) {
  return std::tie(a.state, b.lag, a.name) < std::tie(b.state, a.lag, b.name);
}

std::string host_readiness::update(std::vector<group_health>& groups, instant now) {
  const auto before = std::exchange(suspects_, {});
  const group_health* worst = nullptr;
  size_t count = 0;
  for (auto& g : groups) {
    const bool is_down = g.state <= group_state::unavailable;
    const bool may_be_stalled = g.has_unapplied && g.state != group_state::joining;
    if (!is_down && !may_be_stalled) continue;
    const auto known = before.find(g.name);
    const bool is_same_trouble =
        known != before.end() && (is_down || known->second.applied == g.applied);
    const auto since = is_same_trouble ? known->second.since : now;
    suspects_[g.name] = {since, g.applied};
    const bool lasts = now - since >= max_ready_stall;
    if (!is_down && lasts) {
      g.state = group_state::unavailable;
      g.problem = stall_beyond(unready_after, {.writes = now - since});
    }
    // Once the host has been ready, a short outage does not count, or any election would make the
    // whole host unready.
    const bool counts_at_once = g.state == group_state::failed || (is_down && !was_ready_);
    if (!lasts && !counts_at_once) continue;
    ++count;
    if (worst == nullptr || is_worse(g, *worst)) worst = &g;
  }
  was_ready_ |= worst == nullptr;
  if (worst == nullptr) return "";
  return absl::StrCat(count, " of ", groups.size(), " groups cannot serve here; ", worst->name,
                      ": ", worst->problem);
}

}  // namespace troupe::monitoring
