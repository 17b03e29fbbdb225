// The time at the leader: what it writes into batches, and when the machine must be told the time
// though nobody proposes a command (machine::due).
#pragma once

#include <algorithm>
#include <utility>

#include "actors/board/clock_watch.h"
#include "actors/core/log_clock.h"
#include "actors/core/time_offset.h"
#include "actors/messages/alarm.h"

namespace troupe {

class timekeeper {
 public:
  // Until the machine says otherwise, something of earlier leaders may be due at any moment.
  // `behind_snapshot`: the log does not go back to its beginning, so after a restore the state may
  // have a later time than any batch.
  timekeeper(const node_context& node, core::log_clock clock, bool behind_snapshot, instant now)
      : node_(node),
        clock_(clock),
        jumps_(node.clock.read(now).since_start),
        offset_(node.board->time_offset().value_or(std::chrono::seconds(0))),
        awaits_state_(behind_snapshot),
        due_(clock.runs() ? 1 : 0) {}

  // Whether batches of the log have a time already.
  bool runs() const { return clock_.runs(); }
  // False until the clocks of a quorum are known. The time may be behind until then, and would jump
  // while somebody waits for the end of a minute. In a log without a time it is false while the
  // members are awaited: one that has not answered counts as older, so new commands would be
  // refused.
  bool is_right() const { return runs() ? agreed_ : !members_.armed(); }
  template <class Self>
  void await_members(Self* self, instant until) {
    members_.set(self, until);
  }
  bool awaits_members() const { return members_.armed(); }
  void stop_awaiting() { members_.cancel(); }
  // True when they are awaited no longer.
  template <class Self>
  bool gives_up_members(Self* self, const tick& t) {
    return members_.on_tick(self, t);
  }
  bool is_agreed() const { return agreed_; }
  // Returns whether the clocks of a quorum were unknown until now.
  bool learn(log_time agreed) { return agreed && !std::exchange(agreed_, true); }
  // The time for a batch that is sealed now; `agreed` as in core::log_clock. Until the machine has
  // said what is due after it, something may be at any moment.
  log_time seal(instant now, log_time agreed) {
    untold_ = false;
    return seal_at(read(now, agreed));
  }
  // The same in two steps.
  log_time read(instant now, log_time agreed) {
    learn(agreed);
    return clock_.now(now, agreed, offset_);
  }
  log_time seal_at(log_time time) {
    if (due_ && due_ <= time) due_ = time.next();
    return time;
  }

  // -- this node's own clock --

  // Reads it, and adds the time for which the machine was suspended to that of the log.
  wall_clock::reading read_clock(instant now) {
    constexpr std::chrono::milliseconds noise(2);
    const auto reading = node_.clock.read(now);
    const auto before = std::exchange(jumps_, reading.since_start);
    const auto slept = jumps_.suspended - before.suspended;
    if (slept > noise && runs()) {
      clock_.catch_up(clock_.at(now) + slept.count(), now);
      untold_ = true;
    }
    // A virtual machine that was paused may show that only by a clock that is set forward.
    if (slept > noise || jumps_.set - before.set > noise) resumed_ = now;
    return reading;
  }
  // The steady clock may have stood still just before this time, so older answers of followers say
  // nothing about the present.
  instant resumed() const { return resumed_; }
  // No batch has been sealed since a suspension, so followers and alarms have the old time.
  bool is_untold() const { return untold_; }

  // -- the offset --

  // The machine has the state of all earlier leaders, and this time in it.
  void on_state(log_time time, instant now) {
    awaits_state_ = false;
    clock_.catch_up(time, now);
  }
  bool awaits_state() const { return awaits_state_; }
  std::chrono::seconds offset() const { return offset_; }
  // Shows the offset on the board, where the replicators find it.
  void compare(const core::clock_bounds& clocks, instant now) {
    offset_ = core::next_offset(offset_, clock_.at(now), clocks);
    watch_.look(node_, now, clock_.at(now), offset_);
  }

  // -- what is due --

  // What the machine says.
  template <class Self>
  void on_due(Self* self, log_time due) {
    due_ = due;
    if (!due) return alarm_.cancel();
    const auto time = clock_.at(self->clock().now());
    // For a leader that can write nothing now, and for far days.
    constexpr uint64_t least_ms = 10, day_ms = 86'400'000;
    const auto wait = std::clamp(due > time ? (due - time.value).value : 0, least_ms, day_ms);
    alarm_.set(self, self->clock().now() + std::chrono::milliseconds(wait));
  }
  log_time due() const { return due_; }
  // Whether the machine must be told the time before it answers anybody.
  bool is_due(instant now) const { return due_ && due_ <= clock_.at(now); }
  // The same for a new leader that learns from the others that all nodes were down for a while.
  bool is_behind(instant now, log_time agreed) const {
    constexpr uint64_t usual_ms = 20;
    return runs() && agreed > clock_.at(now) + usual_ms;
  }
  // True when it may be due. If it is not yet, the alarm is set again.
  template <class Self>
  bool on_tick(Self* self, const tick& t) {
    if (!alarm_.on_tick(self, t)) return false;
    const bool due = is_due(self->clock().now());
    if (!due) on_due(self, due_);
    return due;
  }

  // The last entry that tells the machine the time.
  void on_told(log_index at, bool full) {
    told_at_ = at;
    told_when_full_ = full ? told_when_full_ + 1 : 0;
  }
  log_index told_at() const { return told_at_; }
  // Such entries go into the reserve of a full disk, and must leave most of it.
  bool may_use_reserve() const { return told_when_full_ < 50'000; }

 private:
  const node_context& node_;
  core::log_clock clock_;
  wall_clock::jumps jumps_;  // as last read
  instant resumed_;
  bool untold_ = false;
  std::chrono::seconds offset_;
  bool awaits_state_;
  clock_watch watch_;
  bool agreed_ = false;
  log_time due_;
  log_index told_at_;
  uint32_t told_when_full_ = 0;
  alarm alarm_, members_;
};

}  // namespace troupe
