// The time at a leader: which time it writes into batches, when the state machine must be told the
// time although nobody proposes a command (machine::due), and since when the leader's own clock can
// be trusted for a lease.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

#include "actors/core/clock_reading.h"
#include "actors/core/leadership.h"
#include "actors/core/log_clock.h"

namespace troupe::core {

// The entry of a blank batch whose leader has not served the time since the batch before: that time
// has jumped, or writes were refused for lack of space.
inline constexpr std::string_view outage_entry = "outage";

class timekeeper {
 public:
  struct options {
    log_clock clock;
    std::optional<std::chrono::seconds> offset;  // as this node has heard it last (time_offset.h)
    // The log does not go back to its beginning. So after a restore, the machine's state may have a
    // later time than any batch.
    bool is_behind_snapshot = false;
  };

  // Make it at the election.
  timekeeper(const leadership& protocol, const options& o, const clock_reading& reading);

  // -- the time in batches --

  // Whether batches of the log have a time already.
  bool runs() const { return clock_.runs(); }
  log_time at(instant now) const { return clock_.at(now); }
  // Whether commands may be sealed. Until the clocks of a quorum are known, the time may be behind,
  // and would jump while somebody waits for the end of a minute.
  bool is_right() const { return knows_quorum_clocks_; }
  // The time that the clocks of a quorum show at least; 0 if they are not known.
  log_time agreed(const clock_reading& reading);
  // True if `agreed` is the first time that is known of a quorum.
  bool learn(log_time agreed);
  // Whether the log is far behind `agreed`, as after all nodes were down for a while.
  bool is_behind(instant now, log_time agreed) const;

  // The time for a batch that is sealed now; in a new log, 0 until a quorum's clocks are known.
  log_time seal(const clock_reading& reading);
  // The same in two steps, for commands that the machine evaluates before they are sealed.
  log_time read(const clock_reading& reading);
  log_time seal_at(log_time time);

  // -- this node's own clock --

  // Adds the time for which the machine was suspended to that of the log.
  void on_reading(const clock_reading& reading);
  // The steady clock may have stood still just before this time, so older answers of followers say
  // nothing about the present.
  instant resumed() const { return resumed_; }
  const clock_jumps& known_jumps() const { return last_jumps_; }
  // No batch has been sealed since a suspension, so followers and alarms have the old time.
  bool is_untold() const { return is_untold_; }

  // -- the offset --

  // The machine has the state of all earlier leaders, and this time in it.
  void on_state(log_time time, instant now);
  bool awaits_state() const { return awaits_state_; }
  std::chrono::seconds offset() const { return offset_.value_or(std::chrono::seconds(0)); }
  const std::optional<std::chrono::seconds>& known_offset() const { return offset_; }
  // Brings the offset up to date. False if the log's time or a quorum's clocks are not known yet.
  bool compare_clocks(const clock_reading& reading);

  // -- what is due --

  // What the machine says; 0: nothing is due.
  void on_due(log_time due) { due_ = due; }
  log_time due() const { return due_; }
  // Whether the machine must be told the time before it answers anybody.
  bool is_due(instant now) const;
  // Whether the last batch has a time at which that was due already.
  bool has_told_due() const { return due_ <= sealed_; }
  // Nothing is due before this time.
  instant undue_until(instant now) const;
  // When to ask is_due again; empty if nothing is due.
  std::optional<instant> next_look(instant now) const;
  // The last entry that tells the machine the time.
  void on_told(log_index at) { told_at_ = at; }
  log_index told_at() const { return told_at_; }

 private:
  const leadership& protocol_;
  log_clock clock_;
  clock_jumps last_jumps_;
  std::optional<std::chrono::seconds> offset_;
  bool awaits_state_;
  log_time due_, sealed_;
  instant resumed_;
  bool is_untold_ = false;
  bool knows_quorum_clocks_ = false;
  log_index told_at_;
};

}  // namespace troupe::core
