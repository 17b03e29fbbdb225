// The leader's lease, for threads that read without asking an actor (raft::try_lease_read).
//
// The leader actor writes it, and any thread reads it without a lock. A reader loads the fields in
// the opposite order of renew(), so it never combines an end with newer jumps.
#pragma once

#include <atomic>

#include "actors/core/clock_reading.h"

namespace troupe {

class read_lease {
 public:
  // `known` are the jumps of the clock that `until` allows for.
  void renew(instant until, const core::clock_jumps& known) {
    until_ = until;
    suspended_ = known.suspended;
    set_ = known.set;
  }
  void revoke() { until_ = instant::min(); }
  // For the server when it exits, which may be before its leader does.
  void close() { is_closed_ = true; }

  // While this is true, the node runs, so its clock can be read.
  bool is_granted() const { return !is_closed_ && until_.load() != instant::min(); }
  bool holds(const core::clock_reading& at) const {
    constexpr auto noise = core::clock_jumps::noise;
    const bool has_jumped = at.since_start.set > set_.load() + noise ||
                            at.since_start.suspended > suspended_.load() + noise;
    return !has_jumped && at.now < until_.load();
  }

 private:
  std::atomic<instant> until_ = instant::min();
  std::atomic<std::chrono::milliseconds> suspended_{}, set_{};
  std::atomic<bool> is_closed_ = false;
};

}  // namespace troupe
