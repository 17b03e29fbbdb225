// The time at the leader: what it writes into batches, and when the machine must be told the time
// though nobody proposes a command (machine::due).
#pragma once

#include <algorithm>
#include <optional>
#include <utility>

#include "actors/board/clock_watch.h"
#include "actors/core/leadership.h"
#include "actors/core/log_clock.h"
#include "actors/core/time_offset.h"
#include "actors/messages/alarm.h"

namespace troupe {

class timekeeper {
 public:
  // Until the machine says otherwise, something of earlier leaders may be due at any moment.
  // `behind_snapshot`: the log does not go back to its beginning, so after a restore the state may
  // have a later time than any batch.
  timekeeper(const node_context& node, const core::leadership& protocol, core::log_clock clock,
             std::optional<std::chrono::seconds> offset, bool behind_snapshot, instant now)
      : node_(node),
        protocol_(protocol),
        clock_(clock),
        jumps_(node.clock.read(now).since_start),
        offset_(offset),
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
  // A member has answered. True when that ends the wait.
  bool stops_awaiting(bool is_older) {
    const auto was_heard = [this](const auto& member) {
      return member.first == node_.id || protocol_.last_heard(member.first);
    };
    if (!members_.armed()) return false;
    if (!is_older && !has_early_time() &&
        !std::ranges::all_of(protocol_.members().nodes(), was_heard))
      return false;
    members_.cancel();
    return true;
  }
  // True when they are awaited no longer.
  template <class Self>
  bool gives_up_members(Self* self, const tick& t) {
    return members_.on_tick(self, t);
  }
  // A member of an older version could not read a time. But no version that old has a machine with
  // a format, so with one the clocks of a quorum are enough.
  bool has_early_time() const { return node_.format && agreed_; }
  // As in core::log_clock.
  log_time agreed(instant now) { return protocol_.agreed_time(now, read_clock(now).time); }
  // Returns whether the clocks of a quorum were unknown until now.
  bool learn(log_time agreed) { return agreed && !std::exchange(agreed_, true); }
  // The time for a batch that is sealed now; 0 while a member may be too old for one. Until the
  // machine has said what is due after it, something may be at any moment.
  log_time seal(instant now) {
    const auto time = read(now);
    untold_ = false;
    return seal_at(time);
  }
  // The same in two steps.
  log_time read(instant now) {
    if (!runs() && protocol_.older_member() && !has_early_time()) return {};
    const auto time = agreed(now);
    learn(time);
    return clock_.now(now, time, offset());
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
  std::chrono::seconds offset() const { return offset_.value_or(std::chrono::seconds(0)); }
  const std::optional<std::chrono::seconds>& known_offset() const { return offset_; }
  // With the first commit a quorum has told its clocks.
  void compare_clocks(instant now) {
    const auto own = read_clock(now).shown();
    if (!protocol_.committed() || awaits_state_ || protocol_.quorum_heard(now) < resumed_) return;
    offset_ = core::next_offset(offset(), clock_.at(now), protocol_.shown_time(now, own));
    watch_.look(node_, now, clock_.at(now), *offset_);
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
  void on_told(log_index at) { told_at_ = at; }
  log_index told_at() const { return told_at_; }

 private:
  const node_context& node_;
  const core::leadership& protocol_;
  core::log_clock clock_;
  wall_clock::jumps jumps_;  // as last read
  instant resumed_;
  bool untold_ = false;
  std::optional<std::chrono::seconds> offset_;
  bool awaits_state_;
  clock_watch watch_;
  bool agreed_ = false;
  log_time due_;
  log_index told_at_;
  alarm alarm_, members_;
};

}  // namespace troupe
