// Compares this node's digest with those that the other members show in their status. Every member
// does that for itself, so a leader is judged like any other.
//
// Part of the server actor.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "actors/core/backoff.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/server/server_part.h"

namespace troupe {

class digest_checker : server_part {
 public:
  // `on_equal` is called when all members have given the same digest.
  digest_checker(const server_part& base, const state_machine_actor& machine,
                 std::function<void()> on_equal)
      : server_part(base), machine_(machine), on_equal_(std::move(on_equal)) {}

  // Starts a comparison with this digest, and abandons the one that is in progress.
  void begin(const digested& own);
  void on_tick(const tick& t);

 private:
  void ask();
  void on_status(node_id from, const status& s);
  void compare_digests();

  const state_machine_actor& machine_;
  const std::function<void()> on_equal_;
  log_index at_;
  std::set<node_id> awaited_;  // members that may still give a digest for `at_`
  std::set<node_id> reported_as_diverged_;
  std::map<node_id, state_digest> digests_;
  core::backoff backoff_{std::chrono::milliseconds(20), std::chrono::seconds(10)};
  alarm next_ask_;
};

}  // namespace troupe
