// What a node may still write when disks are full.
//
// A log keeps a reserve. The small entries that elect a leader and change the members always fit
// into it. While the leader's disk is full, or those of so many followers that no write quorum has
// space, the leader takes only commands that free space, and tells its followers so
// (append_request::use_reserve). Each full node pays for those commands from its reserve.
#pragma once

#include <algorithm>
#include <set>
#include <utility>

#include "membership.h"

namespace troupe::core {

// What the log store has found.
struct disk_space {
  bool full = false;
  byte_count reserve;    // what is left of it; 0 unless the disk is full
  uint64_t reading = 0;  // changes whenever the reserve was measured anew
};

class space_policy {
 public:
  // True when the disk has become full, or has space again.
  bool on_own_disk(const disk_space& space) {
    // Half of the reserve, since commands that were admitted may not have been appended yet.
    if (std::exchange(reading_, space.reading) != space.reading) spare_ = space.reserve.value / 2;
    return std::exchange(is_full_, space.full) != space.full;
  }
  bool is_full() const { return is_full_; }
  // What commands may take until the next reading.
  byte_count spare() const { return byte_count(spare_); }
  void take(byte_count bytes) { spare_ -= std::min(spare_, bytes.value); }

  // -- at a leader --

  void on_follower_disk(node_id id, bool full) {
    if (full)
      full_followers_.insert(id);
    else
      full_followers_.erase(id);
  }
  // Brings is_short() up to date. True when it has changed.
  bool recount(const membership& members) {
    const auto has_space = [this](node_id id) { return !full_followers_.contains(id); };
    const bool is_short =
        is_full_ || (!full_followers_.empty() && !members.satisfied(quorum_kind::write, has_space));
    return std::exchange(is_short_, is_short) != is_short;
  }
  // The leader takes only commands that free space.
  bool is_short() const { return is_short_; }
  // Whether another leader could write.
  bool has_space_without(node_id leader, const membership& members) const {
    return members.satisfied(quorum_kind::write, [&](node_id id) {
      return id != leader && !full_followers_.contains(id);
    });
  }

  // Takes the space for commands that it admits. Longer ones must leave a larger margin, so that
  // the shortest, which may clear the whole state, still fit when others have used up the reserve.
  bool admit(uint64_t bytes, bool frees_space) {
    if (!is_short_) return true;
    if (!frees_space || !is_full_) return frees_space;
    const uint64_t with_header = bytes + 256, margin = std::min<uint64_t>(bytes, 64) * 256;
    if (spare_ < with_header + margin) return false;
    spare_ -= with_header;
    return true;
  }

  // Entries that tell the time go on, since what expires makes room. They leave most of the
  // reserve.
  bool may_tell_time() const { return !is_full_ || times_told_ < 50'000; }
  void on_time_told() { times_told_ = is_full_ ? times_told_ + 1 : 0; }

 private:
  bool is_full_ = false, is_short_ = false;
  uint64_t reading_ = 0, spare_ = 0;
  uint32_t times_told_ = 0;  // while the disk was full
  std::set<node_id> full_followers_;
};

}  // namespace troupe::core
