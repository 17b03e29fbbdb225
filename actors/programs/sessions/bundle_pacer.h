// When a front sends a small bundle of writes. Callers that are answered together send their next
// requests one by one. If the first left at once, the others would wait for its sync and then for
// their own. So a bundle waits for the one before it, and briefly for the callers of that one.
//
// It has no actor or clock.
#pragma once

#include <algorithm>
#include <optional>

#include "proto/ids.h"

namespace troupe {

class bundle_pacer {
 public:
  // The wait is bounded so that several bundles are in flight at once if a round trip is slow.
  static constexpr duration longest_wait = std::chrono::milliseconds(2);
  // A bundle of this size keeps the CPU busy for about a sync, so it does not wait.
  static constexpr size_t many_calls = 128, many_bytes = 256 << 10;

  // What ends the wait of a bundle: so many further requests, or one that comes at `until` or
  // later.
  struct awaited {
    size_t calls = 1;
    instant until = instant::max();
    bool holds_reads = false;  // else any read ends it
  };

  void on_sent(instant now) { sent_ = now; }
  // The callers that were just answered will probably send again. The next bundle waits for them
  // for half of the time that their bundle took.
  void on_answered(size_t calls, instant now) {
    absent_ = calls;
    expected_until_ = now + (now - sent_) / 2;
  }
  void on_request() { absent_ -= std::min<size_t>(absent_, 1); }

  // Returns nullopt if the bundle may be sent now. Otherwise returns the time at which to ask
  // again, unless a request comes first. That time is at least a quarter of `longest_wait` after
  // `opened`, since a timer for each of many quick bundles would cost more than it saves.
  std::optional<instant> holds(size_t calls, instant opened, bool has_earlier_bundle,
                               instant now) const {
    const auto latest = opened + longest_wait;
    if (calls >= many_calls || now >= latest) return std::nullopt;
    if (has_earlier_bundle) return latest;
    if (absent_ == 0 || now >= expected_until_) return std::nullopt;
    return std::clamp(expected_until_, opened + longest_wait / 4, latest);
  }
  // Only for a bundle that is held.
  awaited awaits(size_t calls, bool has_earlier_bundle) const {
    if (has_earlier_bundle) return {many_calls - calls};
    return {std::min(absent_, many_calls - calls), expected_until_};
  }

 private:
  instant sent_, expected_until_;
  size_t absent_ = 0;  // answered calls that no new request has followed yet
};

}  // namespace troupe
