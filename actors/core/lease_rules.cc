#include "actors/core/lease_rules.h"

namespace troupe::core {

lease_rules::lease_rules(const leadership& of, const timing& timing, double drift, instant now)
    : of_(of), drift_(drift), exclusive_from_(now) {
  const auto before = of.last().last.leader.node;
  const bool was_alone =
      of.members().nodes().size() == 1 && (!before || before == of.elected().leader.node);
  if (!was_alone) exclusive_from_ += std::chrono::duration_cast<duration>(timing.lease() * drift);
}

bool lease_rules::on_applied(log_index upto) {
  if (is_applied_ || upto < of_.first_own()) return false;
  is_applied_ = true;
  return true;
}

bool lease_rules::allows_read(instant now, instant resumed) const {
  return now < reads_until(now, resumed);
}

instant lease_rules::reads_until(instant now, instant resumed) const {
  const bool counts = !is_void_ && of_.quorum_heard(now) >= resumed;
  return counts ? of_.lease_end(drift_) : instant::min();
}

std::optional<lease_rules::interval> lease_rules::shown(instant now, instant resumed,
                                                        bool is_transferring) const {
  if (!is_applied_ || is_transferring || of_.quorum_heard(now) < resumed) return std::nullopt;
  return interval{exclusive_from_, of_.lease_end(drift_)};
}

}  // namespace troupe::core
