// Counts values by their size. One thread at a time adds, any thread reads.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <span>
#include <vector>

#include "../../../proto/ids.h"

namespace troupe {

class histogram {
 public:
  static constexpr size_t most_bounds = 23;

  struct reading {
    std::span<const uint64_t> bounds;
    std::vector<uint64_t> counts;  // of values up to each bound and above the one before, then of
                                   // those above all
    uint64_t sum = 0;
  };

  // `bounds` rise, and outlive the histogram.
  explicit histogram(std::span<const uint64_t> bounds) : bounds_(bounds) {}

  void add(uint64_t value) {
    const auto at = std::ranges::lower_bound(bounds_, value) - bounds_.begin();
    increase(counts_[static_cast<size_t>(at)], 1);
    increase(sum_, value);
  }
  void add(duration time) { add(static_cast<uint64_t>(std::max(time, duration()).count())); }
  // Counts all values of another histogram with the same bounds.
  void add_all(const histogram& other) {
    for (size_t i = 0; i <= bounds_.size(); ++i) increase(counts_[i], other.counts_[i]);
    increase(sum_, other.sum_);
  }

  reading read() const {
    reading r{bounds_, {}, sum_.load(std::memory_order_relaxed)};
    for (size_t i = 0; i <= bounds_.size(); ++i)
      r.counts.push_back(counts_[i].load(std::memory_order_relaxed));
    return r;
  }

 private:
  // Cheaper than an atomic addition, which only several writers would need.
  static void increase(std::atomic<uint64_t>& n, uint64_t by) {
    n.store(n.load(std::memory_order_relaxed) + by, std::memory_order_relaxed);
  }

  std::span<const uint64_t> bounds_;
  std::array<std::atomic<uint64_t>, most_bounds + 1> counts_{};
  std::atomic<uint64_t> sum_{0};
};

}  // namespace troupe
