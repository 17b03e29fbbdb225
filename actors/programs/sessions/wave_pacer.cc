#include "actors/programs/sessions/wave_pacer.h"

#include <algorithm>
#include <utility>

#include "proto/check.h"

namespace troupe {

pace wave_pacer::pace_at(instant now) const {
  if (!uses_waves_) return pace::free;
  return is_over(now) ? pace::release : pace::hold;
}

// No later wave waits for the bundles that are still in flight.
void wave_pacer::on_sent(size_t group, size_t calls, instant now) {
  leave(group);
  if (is_over(now)) {
    std::ranges::fill(calls_of_, 0);
    in_flight_ = absent_ = 0;
    uses_waves_ = false;
    began_ = now;
    deadline_ = now + longest_wave;
  }
  uses_waves_ |= in_flight_ > 0 && in_flight_ + calls >= min_calls;
  calls_of_[group] = calls;
  in_flight_ += calls;
}

void wave_pacer::leave(size_t group) {
  TROUPE_CHECK(calls_of_[group] <= in_flight_, "the calls in flight are those of all groups");
  in_flight_ -= std::exchange(calls_of_[group], 0);
}

// With idle cores, a wave takes at most three times as long as its fastest group, and callers that
// do not return add a quarter to it.
void wave_pacer::on_answered(size_t group, instant now, bool are_cores_busy) {
  if (calls_of_[group] == 0) return;
  absent_ += calls_of_[group];
  leave(group);
  const auto taken = now - began_;
  if (!are_cores_busy) deadline_ = std::min(deadline_, now + 2 * taken);
  if (in_flight_ == 0)
    deadline_ = std::min(deadline_, now + (are_cores_busy ? 8 * taken : taken / 4));
}

}  // namespace troupe
