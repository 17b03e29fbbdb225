#include "actors/core/timekeeper.h"

#include <algorithm>
#include <utility>

#include "actors/core/time_offset.h"

namespace troupe::core {

// Keeps far dates from overflowing an instant.
constexpr uint64_t longest_wait_ms = 86'400'000;

// Until the machine says otherwise, something of earlier leaders may be due at any moment.
timekeeper::timekeeper(const leadership& protocol, const options& o, const clock_reading& reading)
    : protocol_(protocol),
      clock_(o.clock),
      last_jumps_(reading.since_start),
      offset_(o.offset),
      awaits_state_(o.is_behind_snapshot),
      due_(o.clock.runs() ? 1 : 0) {}

// -- the time in batches --------------------------------------------------------------------------

log_time timekeeper::agreed(const clock_reading& reading) {
  on_reading(reading);
  return protocol_.agreed_time(reading.now, reading.time);
}

bool timekeeper::learn(log_time agreed) {
  return agreed && !std::exchange(knows_quorum_clocks_, true);
}

bool timekeeper::is_behind(instant now, log_time agreed) const {
  constexpr uint64_t usual_lag_ms = 20;
  return runs() && agreed > clock_.at(now) + usual_lag_ms;
}

log_time timekeeper::seal(const clock_reading& reading) {
  const auto time = read(reading);
  is_untold_ = false;
  return seal_at(time);
}

log_time timekeeper::read(const clock_reading& reading) {
  const auto time = agreed(reading);
  learn(time);
  return clock_.now(reading.now, time, offset());
}

// Until the machine has said what is due after this batch, something may be due at any moment.
log_time timekeeper::seal_at(log_time time) {
  if (due_ && due_ <= time) due_ = time.next();
  sealed_ = time;
  return time;
}

// -- this node's own clock ------------------------------------------------------------------------

void timekeeper::on_reading(const clock_reading& reading) {
  constexpr auto noise = clock_jumps::noise;
  const auto before = std::exchange(last_jumps_, reading.since_start);
  const auto suspended = reading.since_start.suspended - before.suspended;
  const bool was_suspended = suspended > noise;
  if (was_suspended && runs()) {
    clock_.catch_up(clock_.at(reading.now) + suspended.count(), reading.now);
    is_untold_ = true;
  }
  // A virtual machine that was paused may show that only by a clock that is set forward.
  const bool was_set_forward = reading.since_start.set - before.set > noise;
  if (was_suspended || was_set_forward) resumed_ = reading.now;
}

// -- the offset -----------------------------------------------------------------------------------

void timekeeper::on_state(log_time time, instant now) {
  awaits_state_ = false;
  clock_.catch_up(time, now);
}

// With the first commit, a quorum has told its clocks.
bool timekeeper::compare_clocks(const clock_reading& reading) {
  on_reading(reading);
  const auto now = reading.now;
  if (!protocol_.committed() || awaits_state_ || protocol_.quorum_heard(now) < resumed_)
    return false;
  offset_ = next_offset(offset(), clock_.at(now), protocol_.shown_time(now, reading.shown()));
  return true;
}

// -- what is due ----------------------------------------------------------------------------------

bool timekeeper::is_due(instant now) const { return due_ && due_ <= clock_.at(now); }

// The log's time is rounded down, so its present millisecond may be all but over.
instant timekeeper::undue_until(instant now) const {
  if (!due_) return instant::max();
  if (is_due(now)) return instant::min();
  return now + std::chrono::milliseconds(
                   std::min(due_.value - clock_.at(now).value, longest_wait_ms) - 1);
}

// The shortest wait keeps a leader from spinning that can write nothing now.
std::optional<instant> timekeeper::next_look(instant now) const {
  if (!due_) return std::nullopt;
  constexpr uint64_t shortest_wait_ms = 10;
  const auto time = clock_.at(now);
  const uint64_t left = due_ > time ? due_.value - time.value : 0;
  return now + std::chrono::milliseconds(std::clamp(left, shortest_wait_ms, longest_wait_ms));
}

}  // namespace troupe::core
