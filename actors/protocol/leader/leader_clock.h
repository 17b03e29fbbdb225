// The time in the log. core/timekeeper.h decides; this part reads the node's clock for it, sets its
// alarms, and says when the state machine must be told the time.
//
// Part of the leader actor.
#pragma once

#include <functional>
#include <optional>

#include "actors/core/timekeeper.h"
#include "actors/machine.h"
#include "actors/protocol/context/clock_watch.h"
#include "actors/protocol/leader/leader_part.h"
#include "actors/protocol/messages/alarm.h"

namespace troupe {

class leader_clock : leader_part {
 public:
  struct events {
    std::function<void()> must_tell;     // the log needs an entry with the time now
    std::function<void()> has_jumped;    // the same, since the members' clocks are far ahead of it
    std::function<void()> may_be_due;    // ask is_due()
    std::function<void()> may_be_right;  // ask is_right()
  };

  leader_clock(leader_part part, events on);

  // A follower has reported its clock.
  void on_follower(instant at);
  void on_applied(const applied& m);
  void on_tick(const tick& t);
  // Brings the offset up to date, on the board and at the followers.
  void compare_clocks();
  // Notices if the process was suspended. Call it before relying on is_due() or resumed().
  void read() { time_.on_reading(reading(now())); }

  // The time for a batch that is sealed now, or for one whose commands were evaluated.
  log_time seal(instant at) { return time_.seal(reading(at)); }
  log_time seal(log_time evaluated_at) { return time_.seal_at(evaluated_at); }
  machine::moment moment_of_evaluation() { return {time_.read(reading(now())), time_.offset()}; }
  // The log ends with an entry that tells the time.
  void on_told() { time_.on_told(protocol_.read_index()); }
  // Sets the alarm for `may_be_due`.
  void watch_due();

  // These are as in core::timekeeper.
  bool is_right() const { return time_.is_right(); }
  bool is_due() const { return time_.is_due(now()); }
  bool has_told_due() const { return time_.has_told_due(); }
  log_time due() const { return time_.due(); }
  instant undue_until(instant at) const { return time_.undue_until(at); }
  const core::clock_jumps& known_jumps() const { return time_.known_jumps(); }
  bool is_untold() const { return time_.is_untold(); }
  log_index told_at() const { return time_.told_at(); }
  instant resumed() const { return time_.resumed(); }
  const std::optional<std::chrono::seconds>& known_offset() const { return time_.known_offset(); }

 private:
  core::clock_reading reading(instant at) const { return node().clock.read(at); }

  const events on_;
  core::timekeeper time_;
  clock_watch skew_;
  alarm due_alarm_;
};

}  // namespace troupe
