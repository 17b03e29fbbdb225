// The random part of a node's election timeouts, so that not all nodes start an election at once.
#pragma once

#include <random>

#include "actors/core/timing.h"

namespace troupe {

class jitter {
 public:
  jitter(uint64_t seed, const core::timing& t)
      : random_(seed), between_(t.election_timeout_min.count(), t.election_timeout_max.count()) {}

  duration operator()() { return duration(between_(random_)); }
  uint64_t any_number() { return random_(); }

 private:
  std::mt19937_64 random_;
  std::uniform_int_distribution<int64_t> between_;
};

}  // namespace troupe
