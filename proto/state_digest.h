// A hash of a state machine's logical state, by which replicas are compared.
#pragma once

#include <compare>
#include <cstdint>

namespace troupe {

struct state_digest {
  uint64_t value = 0;
  // Only digests of one scheme are compared. A program that computes another value for the same
  // state must change it, or a rolling upgrade would look like divergence.
  uint64_t scheme = 0;

  auto operator<=>(const state_digest&) const = default;
};

}  // namespace troupe
