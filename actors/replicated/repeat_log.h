// The commands in the log that a deduplicator did not pass on, so that subscribers get each command
// once. They come from retries, so they are few. Replicated state.
#pragma once

#include <map>

#include "proto/ids.h"

namespace troupe {

struct repeat_log {
  static constexpr size_t max_runs = 4096;

  void add(log_index first, log_index last) {
    runs[last.value] = first.value;
    if (runs.size() > max_runs) known_from = runs.extract(runs.begin()).key() + 1;
  }
  bool has(log_index at) const {
    const auto run = runs.lower_bound(at.value);
    return run != runs.end() && run->second <= at.value;
  }

  friend auto inspect(auto& f, repeat_log& r) { return f(r.known_from, r.runs); }

  uint64_t known_from = 0;
  std::map<uint64_t, uint64_t> runs;  // the first index, by the last
};

}  // namespace troupe
