#include "actors/core/suspect_table.h"

#include <algorithm>

namespace troupe::core {

bool suspect_table::report::is_running(instant now) const {
  return of.is == suspect::state::slow && now < heard + 3 * report_interval;
}

// A node that no longer repeats its report has ended with the handler running.
int suspect_table::report::kills(instant now) const {
  if (of.has_succeeded || of.is == suspect::state::harmful || is_running(now)) return 0;
  return of.is == suspect::state::interrupted_twice ? 2 : 1;
}

void suspect_table::hear(const suspect& s, instant now) {
  constexpr size_t max_reports = 64;
  using state = suspect::state;
  if (s.has_succeeded) acquit(s.fingerprint, now);
  const auto earlier = std::ranges::find_if(reports_, [&](const report& r) {
    return r.of.fingerprint == s.fingerprint && r.of.at == s.at;
  });
  const bool is_repeated = earlier != reports_.end();
  if (is_repeated) {
    // The node that hung was restarted.
    const bool is_interrupted = s.is == state::interrupted || s.is == state::interrupted_twice;
    if (is_interrupted && earlier->of.is == state::harmful) return;
    reports_.erase(earlier);
  }
  if (s.is != state::returned) reports_.push_back({s, now, is_repeated});
  if (reports_.size() > max_reports) reports_.erase(reports_.begin());
}

suspect_table::verdict suspect_table::judge(uint64_t fingerprint, request_id request, instant now) {
  std::erase_if(reports_, [&](const report& r) { return now >= r.heard + lifetime; });
  verdict found;
  int kills = 0;
  for (const auto& r : reports_) {
    if (r.of.fingerprint != fingerprint) continue;
    if (r.of.is == suspect::state::harmful) return {verdict::action::refuse, r.of.at};
    if (r.is_running(now) && (r.is_repeated || r.of.request == request))
      found = {verdict::action::wait, r.of.at};
    kills += r.kills(now);
  }
  return kills >= 2 ? verdict{verdict::action::doubt} : found;
}

bool suspect_table::acquit(uint64_t fingerprint, instant now) {
  const auto is_refuted = [&](const report& r) {
    return r.of.fingerprint == fingerprint && r.kills(now) > 0;
  };
  return std::erase_if(reports_, is_refuted) > 0;
}

}  // namespace troupe::core
