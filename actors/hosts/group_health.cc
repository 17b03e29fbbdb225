#include "actors/hosts/group_health.h"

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

std::string own_problem(const metrics& m) {
  if (!m.machine.problem.empty()) return m.machine.problem;
  if (m.machine.disputed) return "the members' states differ";
  return m.lost ? "the log is being repaired" : "";
}

std::string why_degraded(const metrics& m, const host_facts& host) {
  if (auto own = own_problem(m); !own.empty()) return own;
  for (const auto& [id, member] : m.members.nodes())
    if (!host.answering.contains(id)) return absl::StrCat("host ", id.value, " does not answer");
  for (const auto& [id, follower] : m.replication)
    if (follower.state == "unreachable" || follower.state == "refuses" ||
        follower.state == "replaced")
      return absl::StrCat("the replica on host ", id.value, ": ", std::string(follower.state));
  return "";
}

std::pair<group_state, std::string> state_of(const metrics& m, bool is_founder,
                                             const host_facts& host, duration stalled_for) {
  auto obstacle = hindrance(m, {.writes = stalled_for}, host.now, host.config.timing);
  if (m.life > node_life::running || !m.machine.halted.empty() || !m.state_lost.empty())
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

group_health assess_replica(const metrics& m, bool is_founder, const host_facts& host,
                            duration stalled_for) {
  auto [state, problem] = state_of(m, is_founder, host, stalled_for);
  return {.state = state,
          .problem = std::move(problem),
          .leader = m.leader.node,
          .voters = m.members.voters(),
          .is_asleep = m.asleep,
          .applied = m.applied,
          .lag = lag_of(m),
          .is_stalled = stalled_for >= max_ready_stall,
          .own_problem = own_problem(m),
          .is_running = m.life == node_life::running && !m.restoring};
}

bool is_worse(const group_health& a, const group_health& b) {
  return std::tie(a.state, b.lag, a.name) < std::tie(b.state, a.lag, b.name);
}

std::string host_readiness::update(const std::vector<group_health>& groups, instant now,
                                   const std::optional<group_names>& down_everywhere) {
  const auto before = std::exchange(down_since_, {});
  const group_health* worst = nullptr;
  size_t count = 0;
  for (const auto& g : groups) {
    if (g.state > group_state::unavailable) continue;
    const auto since = down_since_[g.name] = before.contains(g.name) ? before.at(g.name) : now;
    const bool has_lasted = now - since >= max_ready_stall;
    const bool is_down_everywhere =
        g.is_running && down_everywhere && down_everywhere->contains(g.name);
    // Once the host has been ready, a short outage does not count, or any election would make the
    // whole host unready. Until then it does, since the host may not have reached all others yet.
    const bool is_short = !has_lasted && !(g.is_stalled && down_everywhere);
    const bool is_excused =
        was_ready_ ? is_short || is_down_everywhere : has_lasted && is_down_everywhere;
    if (is_excused && g.state != group_state::failed) continue;
    ++count;
    if (worst == nullptr || is_worse(g, *worst)) worst = &g;
  }
  was_ready_ |= worst == nullptr;
  if (worst == nullptr) return "";
  return absl::StrCat(count, " of ", groups.size(), " groups cannot serve here; ", worst->name,
                      ": ", worst->problem);
}

}  // namespace troupe::monitoring
