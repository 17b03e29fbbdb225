// Structs without padding as the bytes on the disk (FORMAT.md).
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

#include <xxhash.h>

#include "proto/ids.h"

namespace troupe::storage {

// Such structs contain these, so their layout is a part of the format.
static_assert(sizeof(leader_id) == 16 && offsetof(leader_id, node) == 8);
static_assert(sizeof(log_id) == 24 && offsetof(log_id, index) == 16);
static_assert(sizeof(log_tail) == 32 && offsetof(log_tail, checksum) == 24);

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

// Sets the last member, `checksum`, to the XXH3-64 of all members before it.
template <class Raw>
Raw with_checksum(Raw raw, uint64_t seed = 0) {
  raw.checksum = XXH3_64bits_withSeed(&raw, offsetof(Raw, checksum), seed);
  return raw;
}

template <class Raw>
bool is_intact(const Raw& raw, uint64_t magic, uint64_t seed = 0) {
  return raw.magic == magic && raw.checksum == with_checksum(raw, seed).checksum;
}

}  // namespace troupe::storage
