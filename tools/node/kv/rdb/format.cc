#include "tools/node/kv/rdb/format.h"

#include <array>

namespace troupe::kv::rdb {

uint64_t checksum(std::string_view bytes, uint64_t before) {
  static constexpr auto remainders = [] {
    constexpr uint64_t reflected_polynomial = 0x95ac9329ac4bc9b5;
    std::array<uint64_t, 256> all{};
    for (uint64_t byte = 0; byte < all.size(); ++byte) {
      all[byte] = byte;
      for (int bit = 0; bit < 8; ++bit)
        all[byte] = all[byte] >> 1 ^ (all[byte] & 1) * reflected_polynomial;
    }
    return all;
  }();
  for (const char c : bytes) before = before >> 8 ^ remainders[static_cast<uint8_t>(before ^ c)];
  return before;
}

}  // namespace troupe::kv::rdb
