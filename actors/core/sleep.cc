#include "actors/core/sleep.h"

#include <algorithm>

#include "actors/core/leadership.h"

namespace troupe::core {

void leader_sleep::wake(instant now) {
  if (std::exchange(state_, activity::awake) == activity::asleep) woke_ = now;
  sleepers_.clear();
}

void leader_sleep::doze(instant now) {
  state_ = activity::drowsy;
  dozed_ = now;
}

void leader_sleep::on_answer(node_id from, bool asleep, instant sent) {
  if (state_ != activity::drowsy || sent < dozed_) return;
  if (asleep)
    sleepers_.insert(from);
  else
    sleepers_.erase(from);
}

bool leader_sleep::try_to_sleep(const leadership& of, instant now) {
  if (state_ != activity::drowsy) return false;
  const auto agrees = [&](node_id id) {
    return id == of.elected().leader.node || sleepers_.contains(id);
  };
  const auto allows = [&](const auto& member) {
    return agrees(member.first) ||
           (now >= woke_ + answer_within_ && !of.is_alive(member.first, now));
  };
  const auto& members = of.members();
  if (!members.satisfied(quorum_kind::write, agrees) ||
      !std::ranges::all_of(members.nodes(), allows))
    return false;
  state_ = activity::asleep;
  return true;
}

}  // namespace troupe::core
