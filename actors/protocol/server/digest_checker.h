// Compares this node's digest with those that the other members show in their status. Every member
// does that for itself, so a leader is judged like any other.
//
// Part of the server actor.
#pragma once

#include <map>
#include <set>

#include "actors/core/backoff.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/server/server_part.h"

namespace troupe {

class digest_checker : server_part {
 public:
  digest_checker(const server_part& base, const state_machine_actor& machine)
      : server_part(base), machine_(machine) {}

  // Ends the comparison that is in progress.
  void begin(const digested& own);
  void on_tick(const tick& t);

 private:
  void ask();
  void on_status(node_id from, const status& s);
  void judge();

  const state_machine_actor& machine_;
  log_index at_;
  std::set<node_id> awaited_, named_;  // named: as diverged, in the log
  std::map<node_id, state_digest> digests_;
  core::backoff backoff_{std::chrono::milliseconds(20), std::chrono::seconds(10)};
  alarm again_;
};

}  // namespace troupe
