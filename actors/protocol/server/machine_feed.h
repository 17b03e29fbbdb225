// The batches that this node accepted as a follower. They go to the machine when the node knows
// that they are committed. Batches beyond a bound are dropped, and the machine reads them from the
// log in their turn.
#pragma once

#include <algorithm>

#include "actors/core/acceptor.h"
#include "proto/check.h"
#include "proto/recent_batches.h"

namespace troupe {

class machine_feed {
 public:
  void add(const core::accepted_append& decision) {
    if (decision.truncate_after) accepted_.truncate_after(*decision.truncate_after);
    for (const auto& b : decision.batches) {
      // There is a gap when this node led in between. The machine reads the older batches from the
      // log.
      if (!accepted_.empty() && accepted_.last().next() != b->first_index()) accepted_.clear();
      accepted_.add(b);
    }
  }
  // A snapshot replaced the log.
  void clear() { accepted_.clear(); }

  // Whether `committed` is more than the machine was told.
  bool has_news(log_index committed) const { return committed > told_; }
  // A read waits for this entry.
  void await(log_index index) { awaited_ = std::max(awaited_, index); }
  bool is_awaited() const { return told_ < awaited_; }
  // Whether it was told less than `step` ago.
  bool is_recent(instant now, duration step) const { return now < told_at_ + step; }
  std::vector<batch_ptr> take_until(log_index committed, instant now) {
    TROUPE_CHECK(committed > told_, "the commit index that the machine is told only grows");
    told_ = committed;
    told_at_ = now;
    return accepted_.take_until(committed);
  }

 private:
  recent_batches accepted_{MiB(64)};
  log_index told_, awaited_;
  instant told_at_ = instant::min();
};

}  // namespace troupe
