// Compares this node's digest with those that the other members show in their status. Every member
// does that for itself, so a leader is judged like any other.
//
// Part of the server actor.
#pragma once

#include <map>
#include <set>

#include "actors/board/node_context.h"
#include "actors/core/backoff.h"
#include "actors/core/roster.h"
#include "actors/messages/alarm.h"
#include "actors/server/peer_table.h"

namespace troupe {

class digest_checker {
 public:
  using self_ptr = server_actor::pointer;

  // All references are to parts of the same server.
  digest_checker(self_ptr self, const node_context& node, const core::roster& members,
                 const peer_table& peers, const state_machine_actor& machine)
      : self_(self), node_(node), members_(members), peers_(peers), machine_(machine) {}

  // Ends the comparison that is in progress.
  void begin(const digested& own);
  void on_tick(const tick& t);

 private:
  void ask();
  void on_status(node_id from, const status& s);
  void judge();

  self_ptr self_;
  const node_context& node_;
  const core::roster& members_;
  const peer_table& peers_;
  const state_machine_actor& machine_;
  log_index at_;
  std::set<node_id> awaited_, named_;  // named: as diverged, in the log
  std::map<node_id, state_digest> digests_;
  core::backoff backoff_{std::chrono::milliseconds(20), std::chrono::seconds(10)};
  alarm again_;
};

}  // namespace troupe
