// The leader's lease, for threads that read without asking an actor (raft::try_lease_read).
//
// The leader actor writes it, and any thread reads it without a lock. A reader loads the fields in
// the opposite order of renew(), so it never combines an end with an older index or newer jumps.
#pragma once

#include <atomic>
#include <optional>

#include "actors/core/clock_reading.h"

namespace troupe {

// A deposed leader actor may still run when the next one has begun, so their indexes only rise.
inline void raise_index(std::atomic<log_index>& index, log_index to) {
  for (auto known = index.load(); known < to;)
    if (index.compare_exchange_weak(known, to)) return;
}

class read_lease {
 public:
  // `known` are the jumps of the clock that `until` allows for.
  void renew(instant until, log_index min_applied, const core::clock_jumps& known) {
    raise_index(min_applied_, min_applied);
    until_ = until;
    suspended_ = known.suspended;
    set_ = known.set;
  }
  void revoke() { until_ = instant::min(); }
  // For the server when it exits, which may be before its leader does.
  void close() { is_closed_ = true; }

  // While this is true, the node runs, so its clock can be read.
  bool is_granted() const { return !is_closed_ && until_.load() != instant::min(); }
  // What the machine must have applied besides all that is committed; nullopt without a lease.
  std::optional<log_index> min_applied(const core::clock_reading& at) const {
    constexpr auto noise = core::clock_jumps::noise;
    const bool has_jumped = at.since_start.set > set_.load() + noise ||
                            at.since_start.suspended > suspended_.load() + noise;
    if (has_jumped || at.now >= until_.load()) return std::nullopt;
    return min_applied_.load();
  }

 private:
  std::atomic<log_index> min_applied_{};
  std::atomic<instant> until_ = instant::min();
  std::atomic<std::chrono::milliseconds> suspended_{}, set_{};
  std::atomic<bool> is_closed_ = false;
};

}  // namespace troupe
