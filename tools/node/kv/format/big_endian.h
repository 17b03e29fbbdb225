// Numbers in keys: big endian, so that keys are in the order of the numbers.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace troupe::kv {

// The lowest `bytes` bytes of the number.
inline void append_big_endian(uint64_t n, size_t bytes, std::string& out) {
  for (size_t shift = 8 * bytes; shift > 0;) out.push_back(static_cast<char>(n >> (shift -= 8)));
}

// All 8 bytes of the number, behind a prefix.
inline std::string with_big_endian(std::string_view prefix, uint64_t n) {
  std::string bytes(prefix);
  append_big_endian(n, sizeof n, bytes);
  return bytes;
}

// The number that the first `bytes` bytes of a key are.
inline uint64_t big_endian_at(std::string_view key, size_t bytes) {
  uint64_t n = 0;
  for (size_t i = 0; i < bytes; ++i) n = n << 8 | static_cast<uint8_t>(key[i]);
  return n;
}

}  // namespace troupe::kv
