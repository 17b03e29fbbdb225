// The log indexes of the commands that a deduplicator did not pass to its inner machine.
// Subscribers skip those commands, and so get each command once. They come from retries, so they
// are few. Replicated state.
#pragma once

#include <map>

#include "proto/ids.h"

namespace troupe {

struct repeat_log {
  static constexpr size_t max_bundles = 4096;

  void add(log_index first, log_index last) {
    bundles[last.value] = first.value;
    if (bundles.size() > max_bundles) known_from = bundles.extract(bundles.begin()).key() + 1;
  }
  bool has(log_index at) const {
    const auto bundle = bundles.lower_bound(at.value);
    return bundle != bundles.end() && bundle->second <= at.value;
  }

  friend auto inspect(auto& f, repeat_log& r) { return f(r.known_from, r.bundles); }

  uint64_t known_from = 0;
  std::map<uint64_t, uint64_t> bundles;  // maps a bundle's last log index to its first
};

}  // namespace troupe
