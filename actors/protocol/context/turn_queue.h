// Admits the work of a host's leaders only as fast as the host finishes it. A leader needs a turn
// to send a batch or a round of reads, and returns it when that is committed or confirmed. Turns
// are given in the order of asking. So an overload waits at the leaders, where it makes batches
// larger, and not in the mailboxes and sockets that pulses and votes must pass.
//
// Thread safe.
#pragma once

#include <deque>
#include <map>
#include <mutex>

#include "actors/protocol/messages/interfaces.h"

namespace troupe {

class turn_queue {
 public:
  // The window bounds the turns that run at once. A turn counts once more for each `unit` of bytes.
  static constexpr size_t min_window = 64, max_window = 1024;
  static constexpr byte_count unit = KiB(16);
  // A group that cannot commit must not stop the others, so its turn ends after this time.
  static constexpr duration longest_turn = std::chrono::seconds(1);

  // True: the turn begins now. Otherwise the leader gets `turn_granted` when it does.
  bool ask(const caf::actor_addr& leader, byte_count bytes, instant now);
  void end(caf::actor_id leader, instant now);
  // Call it at each pulse. The window halves while pulses are `late`. A leader whose turn has
  // lasted for `overdue` gets a `wake_up`, and again whenever its age has doubled: a request may
  // have failed, or a follower that it has left out may be quicker.
  void on_pulse(instant now, bool late, duration overdue);

 private:
  struct turn {
    caf::actor_addr leader;
    size_t weight = 0;
    instant began = {};
    duration next_wake_up{0};  // its age then
  };

  void begin(turn next, instant now);
  void grant(std::unique_lock<std::mutex>& lock, instant now);

  std::mutex mutex_;
  std::deque<turn> waiting_;  // each leader at most once
  std::map<caf::actor_id, turn> running_;
  size_t weight_ = 0, window_ = 4 * min_window;
};

}  // namespace troupe
