// Structs without padding as the bytes on the disk. Their last member is `checksum`.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

#include <xxhash.h>

namespace troupe::storage {

template <class Raw>
std::string_view bytes_of(const Raw& raw) {
  return {reinterpret_cast<const char*>(&raw), sizeof raw};
}

// Missing bytes are zero.
template <class Raw>
Raw raw_from(std::string_view bytes) {
  Raw raw{};
  if (!bytes.empty()) std::memcpy(&raw, bytes.data(), std::min(bytes.size(), sizeof raw));
  return raw;
}

// XXH3-64 of all members before `checksum`.
template <class Raw>
uint64_t raw_checksum(const Raw& raw, uint64_t seed = 0) {
  return XXH3_64bits_withSeed(&raw, offsetof(Raw, checksum), seed);
}

}  // namespace troupe::storage
