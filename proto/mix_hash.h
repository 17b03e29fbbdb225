// Combines two numbers into a hash. Stored checksums depend on it, so it never changes.
#pragma once

#include <cstdint>

namespace troupe {

// A change of one argument alone always changes the result.
constexpr uint64_t mix_hash(uint64_t hash, uint64_t value) {
  constexpr uint64_t golden_ratio = 0x9e37'79b9'7f4a'7c15;
  const auto product = ((hash + 1) * golden_ratio ^ value) * golden_ratio;
  return product ^ product >> 32;
}

}  // namespace troupe
