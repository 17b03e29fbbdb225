#include "tools/http/health.h"

#include "absl/strings/str_cat.h"

namespace troupe::http {
namespace {

using namespace std::chrono_literals;

constexpr stalls unready_after = {3s, 3s, 3s, 3s};
// A restart costs more than a detour of clients. It does not help writes that wait for other nodes.
constexpr stalls unhealthy_after = {10s, core::timing::slowest_disk, core::timing::slowest_disk,
                                    duration::max()};

std::string stall_beyond(const stalls& limits, const stalls& stalled) {
  constexpr std::pair<duration stalls::*, const char*> parts[] = {
      {&stalls::server, "the node has not responded"},
      {&stalls::disk, "the disk has not finished a sync"},
      {&stalls::machine, "the state machine has not responded"},
      {&stalls::writes, "no pending write has been applied"}};
  for (const auto& [part, what] : parts)
    if (stalled.*part >= limits.*part) return absl::StrCat(what, " for ", stalled.*part / 1s, " s");
  return {};
}

// Whether a leader may still believe in a leadership that is over. A quorum that needs no other
// node is never lost.
bool cut_off(const metrics& m, instant now, const core::timing& timing) {
  const auto only_this = [&](node_id id) { return id == m.id; };
  return m.role == node_role::leader && !m.members.satisfied(core::quorum_kind::write, only_this) &&
         m.quorum_acked.value_or(instant()) + 2 * timing.lease() < now;
}

}  // namespace

std::string illness(const metrics& m, const stalls& stalled) {
  if (m.life == node_life::starting || m.life == node_life::running)
    return stall_beyond(unhealthy_after, stalled);
  return absl::StrCat("the node is ", std::string(to_string(m.life)),
                      m.failure_text.empty() ? "" : ": ", m.failure_text);
}

std::string hindrance(const metrics& m, const stalls& stalled, instant now,
                      const core::timing& timing) {
  if (m.life == node_life::starting) return "the node is starting";
  if (auto why = illness(m, stalled); !why.empty()) return why;
  if (!m.members.contains(m.id)) return "the node is no member of a cluster";
  if (!m.leader) return "no leader is known";
  if (cut_off(m, now, timing)) return "the node leads, but no write quorum answers it";
  if (!m.state_lost.empty()) return "the node has no state: " + m.state_lost;
  if (!m.machine.halted.empty()) return "the state machine has halted: " + m.machine.halted;
  if (m.restoring || !m.recovered()) return "the state is still loading";
  return stall_beyond(unready_after, stalled);
}

}  // namespace troupe::http
