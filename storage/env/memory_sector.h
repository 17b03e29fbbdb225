// The unit in which memory_env writes, loses and fails to read bytes.
#pragma once

#include <cstdint>

namespace troupe::storage {

inline constexpr uint64_t memory_sector_size = 512;

// The offset of the sector that has this byte.
constexpr uint64_t sector_of(uint64_t offset) { return offset - (offset % memory_sector_size); }

}  // namespace troupe::storage
