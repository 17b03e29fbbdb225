#include "actors/core/suspect_table.h"

#include <algorithm>

namespace troupe::core {

void suspect_table::hear(const suspect& s, instant now) {
  constexpr size_t max_reports = 64;
  using state = suspect::state;
  const auto earlier = std::ranges::find_if(reports_, [&](const report& r) {
    return r.of.fingerprint == s.fingerprint && r.of.at == s.at;
  });
  const bool is_repeated = earlier != reports_.end();
  if (is_repeated) {
    // The node that hung was restarted.
    if (s.is == state::interrupted && earlier->of.is == state::harmful) return;
    reports_.erase(earlier);
  }
  if (s.is != state::returned) reports_.push_back({s, now, is_repeated});
  if (reports_.size() > max_reports) reports_.erase(reports_.begin());
}

// A node that no longer repeats its report has ended with the handler running.
suspect_table::verdict suspect_table::judge(uint64_t fingerprint, request_id request, instant now) {
  std::erase_if(reports_, [&](const report& r) { return now >= r.heard + lifetime; });
  verdict found;
  int ended = 0;
  for (const auto& [s, heard, is_repeated] : reports_) {
    if (s.fingerprint != fingerprint) continue;
    if (s.is == suspect::state::slow && now < heard + 3 * report_interval) {
      if (is_repeated || s.request == request) found = {verdict::action::wait, s.at};
    } else if (s.is == suspect::state::harmful || ++ended == 2) {
      return {verdict::action::refuse, s.at};
    }
  }
  return found;
}

void suspect_table::acquit(uint64_t fingerprint) {
  std::erase_if(reports_, [&](const report& r) { return r.of.fingerprint == fingerprint; });
}

}  // namespace troupe::core
