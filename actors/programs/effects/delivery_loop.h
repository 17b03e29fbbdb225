// The loop that delivers what a program's handlers have asked for. Outputs, calls,
// tasks and notices all go through it:
//
//   get a batch from the replicated state ─► deliver it ─► acknowledge it in the log
//
// The loop decides which destinations are free, when and with which timeout a failed delivery is
// repeated, and when failures count as a stall. Its owner sends the messages. It has no actor,
// clock or I/O.
#pragma once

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
    duration pause_after_failure{};
    // The bounds of an attempt's timeout. The timeout doubles whenever an attempt runs into it, so
    // that a delivery to a slow destination succeeds in the end.
    duration min_timeout{}, max_timeout{};
  };
  // How long deliveries must fail to count as a stall. An election or a restart takes less time,
  // and so is not reported.
  static constexpr std::chrono::seconds stall_time{2};

  explicit delivery_loop(const options& o) : options_(o) {}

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
    void end_delivery();

    bool is_busy = false;
    std::optional<instant> pauses_until;
    duration timeout{};
    std::optional<instant> attempt_began;
    std::optional<instant> fails_since;
    std::optional<std::string> stalled_by;
  };

  bool is_delivering(const std::string& to) const;

  const options options_;
  std::map<std::string, destination> destinations_;  // those that are busy, slow or failing
};

}  // namespace troupe
