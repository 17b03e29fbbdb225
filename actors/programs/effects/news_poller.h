// When a client asks a member for its news. A client may be in another process than any replica, so
// it has to poll. One poll at a time waits at the member for the next applied entry.
//
// It has no actor, clock or I/O.
#pragma once

#include <algorithm>
#include <optional>

#include "proto/ids.h"

namespace troupe {

class news_poller {
 public:
  // Under load, each applied batch would answer a poll.
  static constexpr duration pause_between_polls = std::chrono::milliseconds(2);
  static constexpr duration pause_after_failure = std::chrono::milliseconds(20);

  // Nothing while a poll is under way.
  std::optional<instant> next_poll() const {
    return began_ ? std::nullopt : std::optional(pause_until_);
  }
  // Returns whether a poll is to be sent now. Call on_polled or on_failure for it.
  bool begin_poll(instant now) {
    if (began_ || now < pause_until_) return false;
    began_ = now;
    return true;
  }
  // The poll was answered from the state as it was after the log entry `at`.
  void on_polled(log_index at, instant now, duration pause = pause_between_polls) {
    began_.reset();
    polled_ = std::max(polled_, at);
    pause_until_ = now + pause;
  }
  // The pause counts from the beginning of the poll, so none follows a poll that has waited long.
  void on_failure() {
    pause_until_ = began_.value() + pause_after_failure;
    began_.reset();
  }

  log_index polled() const { return polled_; }
  // The state is now that of another log, whose indexes may be lower.
  void restart() { polled_ = {}; }

 private:
  std::optional<instant> began_;
  instant pause_until_ = instant::min();
  log_index polled_;
};

}  // namespace troupe
