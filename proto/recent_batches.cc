#include "proto/recent_batches.h"

#include <algorithm>
#include <limits>

#include "proto/check.h"

namespace troupe {

void recent_batches::add(const batch_ptr& newest) {
  TROUPE_CHECK(empty() || last().next() == newest->first_index(),
               "what is held is one part of the log, without a gap");
  batches_.push_back(newest);
  held_ += newest->size().value;
  while (held_ > most_ && batches_.size() > least_) drop_front();
}

void recent_batches::drop_front() {
  held_ = held_ - batches_.front()->size().value;
  batches_.pop_front();
}

void recent_batches::truncate_after(log_index last) {
  while (!empty() && batches_.back()->last_index() > last) {
    held_ = held_ - batches_.back()->size().value;
    batches_.pop_back();
  }
}

std::vector<batch_ptr> recent_batches::take_until(log_index upto) {
  std::vector<batch_ptr> taken;
  while (!empty() && batches_.front()->last_index() <= upto) {
    taken.push_back(batches_.front());
    drop_front();
  }
  return taken;
}

void recent_batches::drop_until(log_index upto) {
  while (!empty() && batches_.front()->last_index() <= upto) drop_front();
}

void recent_batches::clear() {
  batches_.clear();
  held_ = {};
}

log_index recent_batches::first() const {
  return empty() ? log_index(std::numeric_limits<uint64_t>::max())
                 : batches_.front()->first_index();
}

std::deque<batch_ptr>::const_iterator recent_batches::find(log_index index) const {
  TROUPE_CHECK(first() <= index, "only what is held is asked for");
  // Most often the oldest is asked for, and a search would touch batches that have left the cache.
  if (index <= batches_.front()->last_index()) return batches_.begin();
  return std::partition_point(batches_.begin(), batches_.end(),
                              [&](const batch_ptr& b) { return b->last_index() < index; });
}

}  // namespace troupe
