// Finds out, without blocking, whether the groups that cannot serve at this host serve at another.
#pragma once

#include <future>
#include <optional>
#include <set>
#include <string>

#include "actors/hosts/placement/host_parts.h"

namespace troupe::monitoring {

// Not thread safe. While all replicas of the host serve, it asks nobody.
class outage_watch {
 public:
  // Returns what the last survey has found, as groups_down_everywhere, or nothing until the first
  // one of this outage has ended. Call it again and again while is_active().
  std::optional<std::set<std::string>> update(const planning::host_parts& host, bool has_outage);
  bool is_active() const { return down_ || survey_.valid(); }

 private:
  std::future<std::set<std::string>> survey_;
  std::optional<std::set<std::string>> down_;
  instant next_survey_;
};

}  // namespace troupe::monitoring
