// A key of a tree that is a number and then a name, so that keys are in the order of the numbers.
// Each command on a collection makes some, so a short one takes no memory from the heap.
#pragma once

#include <endian.h>

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

#include "absl/container/fixed_array.h"

namespace troupe::kv {

// It has the lowest `Bytes` bytes of the number, as big_endian.h reads them.
template <size_t Bytes>
class numbered_key {
 public:
  explicit numbered_key(uint64_t number, std::string_view name = {}) : bytes_(Bytes + name.size()) {
    const uint64_t first = htobe64(number << 8 * (sizeof number - Bytes));
    std::memcpy(bytes_.data(), &first, Bytes);
    name.copy(bytes_.data() + Bytes, name.size());
  }
  // NOLINTNEXTLINE(google-explicit-constructor): it stands for its bytes, as a string does
  operator std::string_view() const { return {bytes_.data(), bytes_.size()}; }

 private:
  absl::FixedArray<char> bytes_;
};

}  // namespace troupe::kv
