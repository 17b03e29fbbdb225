#include "actors/protocol/board/health.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace troupe {
namespace {

// Whether a leader may still believe in a leadership that is over. A quorum that needs no other
// node is never lost, and the host of a sleeping leader wakes it when it is.
bool is_cut_off(const metrics& m, instant now, const core::timing& timing) {
  const auto only_this = [&](node_id id) { return id == m.id; };
  return m.role == node_role::leader && !m.asleep &&
         !m.members.satisfied(core::quorum_kind::write, only_this) &&
         std::max(m.quorum_acked.value_or(instant()), m.woke_at) + 2 * timing.lease() +
                 m.stall_timeout <
             now;
}

}  // namespace

// A follower with a full disk still forwards writes.
std::string write_obstacle(const metrics& m, instant now, const core::timing& timing) {
  if (m.life != node_life::running)
    return absl::StrCat("the node is ", std::string(to_string(m.life)),
                        m.failure_text.empty() ? "" : ": ", m.failure_text);
  if (!m.members.contains(m.id)) return "the node is no member of a cluster";
  if (!m.leader) return "no leader is known";
  if (is_cut_off(m, now, timing)) return "the node leads, but no write quorum answers it";
  if (!m.hang.empty()) return m.hang;
  if (!m.state_lost.empty()) return "the node has no state: " + m.state_lost;
  if (!m.machine.halted.empty()) return "the state machine has halted: " + m.machine.halted;
  if (m.short_of_space || (m.disk_full && m.role == node_role::leader)) return no_space_for_writes;
  const auto data = m.usage.data.value_or(data_use());
  if (!data.full) return "";
  // Entities on disk are full below their limit, which is one of memory.
  if (data.size < data.limit) return "writes are refused: the disk of the data is nearly full";
  return absl::StrCat("writes are refused: the data has ", data.size.value,
                      " bytes, and its limit is ", data.limit.value);
}

}  // namespace troupe
