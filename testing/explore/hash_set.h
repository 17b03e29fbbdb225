// The hashes of the visited states, in one array with linear probing.
//
// Nearly each lookup misses the processor's caches. Here it touches one line of a huge page, which
// the caller can have fetched ahead.
#pragma once

#include <sys/mman.h>

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

namespace troupe::explore {

class hash_set {
 public:
  size_t size() const { return size_; }
  void prefetch(uint64_t hash) const { __builtin_prefetch(&slots_[hash & (slots_.size() - 1)]); }

  // Whether it is new.
  bool insert(uint64_t hash) {
    hash = std::max<uint64_t>(hash, 1);
    auto& slot = slot_for(hash);
    if (slot == hash) return false;
    slot = hash;
    if (++size_ > slots_.size() / 5 * 4) grow();
    return true;
  }

 private:
  uint64_t& slot_for(uint64_t hash) {
    const size_t mask = slots_.size() - 1;
    size_t at = hash & mask;
    while (slots_[at] != hash && slots_[at] != 0) at = (at + 1) & mask;
    return slots_[at];
  }

  void grow() {
    const auto old = std::exchange(slots_, {});
    slots_.reserve(2 * old.size());
    // Only advice, so its result does not matter. It must start at a page.
    auto* const start = reinterpret_cast<char*>(slots_.data());
    madvise(start - reinterpret_cast<uintptr_t>(start) % 4096, slots_.capacity() * sizeof(uint64_t),
            MADV_HUGEPAGE);
    slots_.resize(2 * old.size());
    for (const auto hash : old)
      if (hash != 0) slot_for(hash) = hash;
  }

  std::vector<uint64_t> slots_ = std::vector<uint64_t>(1024);  // a power of two; 0: free
  size_t size_ = 0;
};

}  // namespace troupe::explore
