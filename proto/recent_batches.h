// The newest batches of a log in memory, so that replication and application, which follow its end,
// never read the disk. Bounded in bytes; the batches are shared with whoever else holds them.
#pragma once

#include <deque>
#include <vector>

#include "batch.h"

namespace troupe {

// Consecutive batches. Not thread safe.
class recent_batches {
 public:
  // Holds `most` bytes, and the `least` newest batches however large they are.
  explicit recent_batches(byte_count most, size_t least = 0) : most_(most), least_(least) {}

  // Takes effect at the next add().
  void set_most(byte_count most) { most_ = most; }
  // `newest` continues the one that was added last. Drops the oldest beyond the bound.
  void add(const batch_ptr& newest);
  // Drops all batches that hold an entry after `last`.
  void truncate_after(log_index last);
  // Gives away the batches that end at `upto` or before it, in order.
  std::vector<batch_ptr> take_until(log_index upto);
  void drop_until(log_index upto);
  void clear();

  bool empty() const { return batches_.empty(); }
  // The first index that is held, or a number beyond every index when nothing is.
  log_index first() const;
  // The last one, 0 when nothing is held.
  log_index last() const { return empty() ? log_index() : batches_.back()->last_index(); }
  // The batch that contains `index`. Precondition: first() <= index <= last().
  std::deque<batch_ptr>::const_iterator find(log_index index) const;
  std::deque<batch_ptr>::const_iterator end() const { return batches_.end(); }

 private:
  void drop_front();

  byte_count most_;
  size_t least_;
  byte_count held_;
  std::deque<batch_ptr> batches_;
};

}  // namespace troupe
