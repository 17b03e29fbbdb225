// The loop that delivers what a replicated actor's handlers have asked for. Outputs, calls and
// notices all go through it:
//
//   poll the replicated state ─► deliver a batch to its destination ─► acknowledge it in the log
//
// The loop decides when to poll, which destinations are free, when and with which timeout a failed
// delivery is repeated, and when failures count as a stall. Its owner sends the messages. It has no
// actor, clock or I/O.
#pragma once

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "proto/ids.h"

namespace troupe {

class delivery_loop {
 public:
  struct options {
    duration pause_between_polls{};  // under load, each applied batch would answer a poll
    duration pause_after_failure{};  // of a poll or a delivery
    // The bounds of an attempt's timeout. The timeout doubles whenever an attempt runs into it, so
    // that a delivery to a slow destination succeeds in the end.
    duration min_timeout{}, max_timeout{};
    // The answer to an acknowledgement has the next items, so no poll need follow a delivery.
    bool acknowledgements_poll = false;
    // While polls find nothing, the pause between them is a hundredth of the time since the last
    // delivery, up to this. So a busy actor that has nothing to deliver is seldom polled.
    duration longest_pause_between_polls{};
  };
  // How long deliveries must fail to count as a stall. An election or a restart takes less time,
  // and so is not reported.
  static constexpr std::chrono::seconds stall_time{2};

  explicit delivery_loop(const options& o) : options_(o) {}

  // -- polls --

  // Usually a poll waits at the server for the next applied entry. But a destination that has
  // become free may have more items already, so a poll that does not wait follows each delivery.
  struct poll {
    log_index min_applied;  // 0: it does not wait
    instant began;
    uint64_t deliveries = 0;  // how many deliveries had ended when the poll began
  };
  // The poll to send now, if any. Call on_polled or on_poll_failed for it.
  std::optional<poll> begin_poll(instant now);
  // The poll was answered from the state as it was after the log entry `at`.
  void on_polled(const poll& p, log_index at, instant now);
  // Lengthens the pause before the next poll that waits.
  void pause_polls(instant until) { pause_until_ = std::max(pause_until_, until); }
  // Call it also for a poll that has timed out while it waited for a new entry.
  void on_poll_failed(const poll& p);
  // When begin_poll has the next poll; empty if that depends on an answer.
  std::optional<instant> next_poll() const;
  log_index polled() const { return polled_; }
  // The state is now that of another log, whose indexes may be lower.
  void restart_polls() { polled_ = {}; }
  // A poll that does not wait is due.
  void poll_again() { owes_poll_ = true; }

  // -- deliveries --

  // False if the destination is busy: it has a delivery under way, or pauses after a failure.
  bool begin_delivery(const std::string& to);
  bool is_busy(const std::string& to) const;
  std::set<std::string> busy() const;
  // Call it for each request of a delivery. Returns the request's timeout.
  duration begin_attempt(const std::string& to, instant now);
  // The destination has taken some items. That ends its stall.
  void on_progress(const std::string& to);
  // The batch was delivered, and its acknowledgement is in the log.
  void on_acknowledged(const std::string& to);
  // Ends the delivery. True if the destination has stalled with this failure.
  bool on_failure(const std::string& to, std::string why, instant now);
  // The destinations whose last attempt has failed.
  std::set<std::string> failing() const;
  // Nothing waits for this destination any more, so it has no stall.
  void on_idle(const std::string& to);
  // Frees the destinations whose pause is over.
  void end_pauses(instant now);
  std::optional<instant> next_end_of_pause() const;

  struct stall {
    std::string to, why;
  };
  // The destinations that have only failed for `stall_time`, each with its last failure.
  std::vector<stall> stalls() const;

 private:
  struct destination {
    bool is_busy = false;
    std::optional<instant> pauses_until;
    duration timeout{};
    std::optional<instant> attempt_began;
    std::optional<instant> fails_since;
    std::optional<std::string> stalled_by;
  };

  void end_delivery(destination& d);

  const options options_;
  std::map<std::string, destination> destinations_;  // those that are busy, slow or failing
  log_index polled_;
  uint64_t deliveries_ = 0;
  std::optional<instant> idle_since_;  // the first poll after the last delivery
  bool owes_poll_ = false;             // a poll that does not wait is due
  bool has_waiting_poll_ = false, has_immediate_poll_ = false;
  instant pause_until_ = instant::min(), retry_at_ = instant::min();
};

}  // namespace troupe
