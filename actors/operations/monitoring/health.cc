#include "actors/operations/monitoring/health.h"

#include "absl/strings/str_cat.h"
#include "actors/protocol/board/health.h"

namespace troupe::monitoring {

std::string stall_beyond(const stalls& limits, const stalls& stalled) {
  constexpr std::pair<duration stalls::*, const char*> parts[] = {
      {&stalls::server, "the node has not responded"},
      {&stalls::disk, "the disk has not finished a sync"},
      {&stalls::machine, "the state machine has not responded"},
      {&stalls::writes, "no pending write has been applied"}};
  for (const auto& [part, what] : parts)
    if (stalled.*part >= limits.*part)
      return absl::StrCat(what, " for ", stalled.*part / std::chrono::seconds(1), " s");
  return {};
}

std::string illness(const metrics& m, const stalls& stalled, duration longest_command) {
  auto limits = unhealthy_after;
  limits.machine += longest_command;
  if (m.life == node_life::starting || m.life == node_life::running)
    return m.hang.empty() ? stall_beyond(limits, stalled) : m.hang;
  return absl::StrCat("the node is ", std::string(to_string(m.life)),
                      m.failure_text.empty() ? "" : ": ", m.failure_text);
}

std::string hindrance(const metrics& m, const stalls& stalled, instant now,
                      const core::timing& timing) {
  if (auto why = illness(m, stalled); !why.empty()) return why;
  if (auto why = write_obstacle(m, now, timing); !why.empty()) return why;
  if (m.restoring || !m.recovered()) return state_is_loading;
  return stall_beyond(unready_after, stalled);
}

}  // namespace troupe::monitoring
