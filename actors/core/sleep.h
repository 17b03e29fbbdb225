// When the leader of an idle group stops its heartbeats. The pulses between the hosts then stand in
// for those of all their groups.
//
//   awake ──idle for a while──► drowsy ──the followers agree──► asleep
//     ▲                            │                               │
//     └──────────────── any work ──┴───────────────────────────────┘
//
// Sleep cannot harm safety. A sleeping follower only refuses more votes, and the leader's lease
// counts answers to its own requests, never pulses.
#pragma once

#include <cstdint>
#include <set>
#include <utility>

#include "../../proto/ids.h"

namespace troupe::core {

class leadership;

// While the leader is drowsy, its heartbeats ask the followers to sleep.
enum class activity : uint8_t { awake, drowsy, asleep };

class leader_sleep {
 public:
  // A follower has `answer_within` to answer after the leader woke; else it counts as absent.
  leader_sleep(duration answer_within, instant now) : answer_within_(answer_within), woke_(now) {}

  activity state() const { return state_; }
  // The followers that have agreed.
  const std::set<node_id>& sleepers() const { return sleepers_; }

  void on_work() { worked_ = true; }
  void wake(instant now);
  // Call it at intervals. Returns whether there was work since the last call.
  bool take_work() { return std::exchange(worked_, false); }
  void doze(instant now);
  // A follower answered a request that was sent at `sent`.
  void on_answer(node_id from, bool asleep, instant sent);
  // Falls asleep if all followers that answer have agreed, and are a write quorum with the leader.
  bool try_to_sleep(const leadership& of, instant now);

 private:
  duration answer_within_;
  activity state_ = activity::awake;
  bool worked_ = true;
  instant woke_, dozed_;
  std::set<node_id> sleepers_;
};

}  // namespace troupe::core
