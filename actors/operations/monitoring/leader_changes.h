// How often a node heard of another leader, and for how long it knew none. One thread at a time
// tells it, any thread reads.
#pragma once

#include <atomic>
#include <optional>
#include <utility>

#include "actors/protocol/board/measurements.h"

namespace troupe::monitoring {

class leader_changes {
 public:
  void on_change(leader_id now_leads, instant now) {
    if (!now_leads) {
      lost_ = now;
      return;
    }
    ++count_;
    if (const auto since = std::exchange(lost_, std::nullopt)) without_.add(now - *since);
  }

  uint64_t count() const { return count_; }
  // The time before the first leader is not in it.
  const histogram& without() const { return without_; }

 private:
  std::optional<instant> lost_;
  std::atomic<uint64_t> count_{0};
  histogram without_{time_bounds};
};

}  // namespace troupe::monitoring
