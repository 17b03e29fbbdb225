// How many bytes each entity has in each queue of its shard, so that one key cannot take the share
// of all. It is derived from the agenda. Only a leader looks at the sizes, which depend on the
// program; all replicas ask whether a key has anything.
#pragma once

#include <algorithm>
#include <tuple>

#include "absl/container/flat_hash_map.h"
#include "absl/hash/hash.h"
#include "actors/entities/replica/entity_write.h"

namespace troupe::entity_detail {

class queue_usage {
 public:
  // `share` is what may wait for one target. Each has an equal one, or a shard that is down would
  // use up the waiting calls, and stop those to the others.
  explicit queue_usage(int64_t share) : share_(share) {}
  // For changes on top of this usage, which must outlive the result.
  queue_usage overlay() const {
    queue_usage changes(share_);
    changes.base_ = this;
    return changes;
  }

  // A call counts in whole units, so that a bound on bytes is also one on their number.
  static int64_t size_in(queue_id queue, const std::string& entry) {
    constexpr auto unit = entity_write::bytes_per_call;
    return static_cast<int64_t>(queue == timer_queue ? cost_of(entry)
                                                     : (entry.size() / unit + 1) * unit);
  }

  void add(queue_id queue, const entity_id& owner, int64_t bytes) {
    const auto key = key_of(queue, owner);
    const auto before = at(key);
    capped_[queue] += std::min(before + bytes, share_ / 2) - std::min(before, share_ / 2);
    if ((by_owner_[key] += bytes) == 0) by_owner_.erase(key);
  }
  int64_t of(queue_id queue, const entity_id& owner) const { return at(key_of(queue, owner)); }
  // Whether this entity must wait. Each entity counts at most half of the share against the others,
  // so that one alone cannot block them.
  bool is_full(queue_id queue, const entity_id& owner) const {
    return std::max(of(queue, owner), capped_sum(queue)) >= share_;
  }

 private:
  // A hash takes less memory than the key, and a collision only makes two entities share a limit.
  static uint64_t key_of(queue_id queue, const entity_id& owner) {
    return absl::HashOf(queue, owner.type, owner.key);
  }
  int64_t at(uint64_t key) const {
    const auto found = by_owner_.find(key);
    return (found != by_owner_.end() ? found->second : 0) + (base_ != nullptr ? base_->at(key) : 0);
  }
  int64_t capped_sum(queue_id queue) const {
    const auto found = capped_.find(queue);
    return (found != capped_.end() ? found->second : 0) +
           (base_ != nullptr ? base_->capped_sum(queue) : 0);
  }

  int64_t share_;
  const queue_usage* base_ = nullptr;
  absl::flat_hash_map<uint64_t, int64_t> by_owner_;
  absl::flat_hash_map<queue_id, int64_t> capped_;
};

}  // namespace troupe::entity_detail
