// The log indexes of the commands that a deduplicator did not pass to its inner machine.
// Subscribers skip those commands, and so get each command once. They come from retries, so they
// are few. Replicated state.
#pragma once

#include <map>

#include "proto/ids.h"

namespace troupe {

struct repeat_log {
  static constexpr size_t max_rounds = 4096;

  void add(log_index first, log_index last) {
    rounds[last.value] = first.value;
    if (rounds.size() > max_rounds) known_from = rounds.extract(rounds.begin()).key() + 1;
  }
  bool has(log_index at) const {
    const auto round = rounds.lower_bound(at.value);
    return round != rounds.end() && round->second <= at.value;
  }

  friend auto inspect(auto& f, repeat_log& r) { return f(r.known_from, r.rounds); }

  uint64_t known_from = 0;
  std::map<uint64_t, uint64_t> rounds;  // maps a round's last log index to its first
};

}  // namespace troupe
