// Admits the work of a host's leaders only as fast as the host finishes it. A leader needs a permit
// to send a batch or a round of reads, and returns it when that is committed or confirmed. Permits
// are granted in the order of asking. So an overload waits at the leaders, where it makes batches
// larger, and not in the mailboxes and sockets that pulses and votes must pass.
//
// Thread safe.
#pragma once

#include <deque>
#include <map>
#include <mutex>
#include <vector>

#include "actors/protocol/messages/interfaces.h"

namespace troupe {

class admission_queue {
 public:
  // The window bounds the total weight of the granted permits. A permit weighs 1, and 1 more for
  // each `bytes_per_weight` that its leader wants to send.
  static constexpr size_t min_window = 64, max_window = 1024;
  static constexpr byte_count bytes_per_weight = KiB(16);
  // A group that cannot commit must not stop the others, so an older permit weighs nothing.
  static constexpr duration max_counted_age = std::chrono::seconds(1);

  // True: the permit is granted now. Otherwise the leader gets `permit_granted` when it is.
  bool ask(const caf::actor_addr& leader, byte_count bytes, instant now);
  // Takes back the leader's permit, or its place in the queue.
  void release(caf::actor_id leader, instant now);
  // Call it at each pulse. `overdue` is the age at which a permit's leader gets a `wake_up`.
  void on_pulse(instant now, bool are_pulses_late, duration overdue);

 private:
  struct permit {
    caf::actor_addr leader;
    size_t weight = 0;
    instant granted_at = {};
    duration age_at_next_wake_up{0};
  };

  void resize_window(bool are_pulses_late);
  void stop_counting_old_permits(instant now);
  std::vector<caf::actor_addr> leaders_to_wake(instant now, duration overdue);
  void grant(permit next, instant now);
  void grant_waiting(std::unique_lock<std::mutex>& lock, instant now);

  std::mutex mutex_;
  std::deque<permit> waiting_;  // each leader at most once
  std::map<caf::actor_id, permit> granted_;
  size_t granted_weight_ = 0, window_ = 4 * min_window;
};

}  // namespace troupe
