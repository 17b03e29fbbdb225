// What a client has chosen with CLIENT TRACKING and CLIENT CACHING.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "proto/ids.h"

namespace troupe::redis {

// The last entries of the log that a client has written, for NOLOOP. A change by an entry that is
// forgotten is reported like any other.
class own_entries {
 public:
  // In the order of the log.
  void add(log_index first, log_index last) {
    if (ranges_.size() == max_ranges)
      ranges_.erase(ranges_.begin(), ranges_.end() - max_ranges / 2);
    ranges_.push_back({first, last});
  }
  bool contains(log_index entry) const {
    const auto found =
        std::ranges::partition_point(ranges_, [&](const range& r) { return r.last < entry; });
    return found != ranges_.end() && found->first <= entry;
  }

 private:
  static constexpr size_t max_ranges = 256;
  struct range {
    log_index first, last;
  };
  std::vector<range> ranges_;
};

struct tracking_mode {
  bool on = false, bcast = false, optin = false, optout = false, noloop = false;
  bool caching = false;   // CLIENT CACHING came before this command or transaction
  uint64_t redirect = 0;  // the id of the client that gets the invalidations; 0: this one
  bool redirect_is_broken = false;
  own_entries written = {};

  // Whether the keys that this command reads are remembered.
  bool remembers_keys() const { return on && !bcast && optin == caching; }
};

}  // namespace troupe::redis
