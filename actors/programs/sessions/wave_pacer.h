// When a front of several groups sends its small bundles of writes, or of reads. Callers move from
// group to group, so sessions that pace themselves (bundle_pacer.h) send a bundle for every few
// requests. While `min_calls` calls are in flight to several groups, all bundles leave together
// instead, as one wave. They are larger then, and share packets, syncs and wake-ups.
//
// It has no actor or clock, and knows each group by its number.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "proto/ids.h"

namespace troupe {

enum class pace : uint8_t {
  free,     // few calls are in flight, or to one group only, so each session paces itself
  hold,     // small bundles wait for the next wave
  release,  // that wave leaves now
};

class wave_pacer {
 public:
  // Groups that are slow or down delay the others by no more than this.
  static constexpr duration longest_wave = std::chrono::milliseconds(25);
  // No bundle waits for a wave unless so many calls were in flight at once, to several groups.
  static constexpr size_t min_calls = 5;

  explicit wave_pacer(size_t groups) : calls_of_(groups) {}

  pace pace_at(instant now) const;
  // Only while the pace is `hold`: when that ends at the latest, and how many further requests end
  // it. While bundles are in flight, no number does.
  instant deadline() const { return deadline_; }
  std::optional<size_t> awaited_requests() const {
    return in_flight_ == 0 ? std::optional(absent_) : std::nullopt;
  }

  // The group's bundle joins the wave, or begins the next one.
  void on_sent(size_t group, size_t calls, instant now);
  // The group sends outside the waves, and none waits for it.
  void leave(size_t group);
  // The callers of the group's bundle will probably send again. While the cores are busy, the next
  // wave waits longer for them, since small waves would take the CPU from those callers.
  void on_answered(size_t group, instant now, bool are_cores_busy = false);
  void on_requests(size_t count) { absent_ -= std::min(absent_, count); }

 private:
  bool is_over(instant now) const { return now >= deadline_ || (in_flight_ == 0 && absent_ == 0); }

  std::vector<size_t> calls_of_;  // each group's in flight; 0 if it is not in this wave
  size_t in_flight_ = 0;          // their sum
  size_t absent_ = 0;             // answered calls that no new request has followed yet
  bool uses_waves_ = false;
  instant began_, deadline_;
};

}  // namespace troupe
