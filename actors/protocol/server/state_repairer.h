// Fetches a snapshot from another member when this node's machine has no state: the node's own
// snapshot was corrupt, and the log does not go back to its beginning. A state that has diverged is
// evidence of a fault, so it is replaced only on an operator's order.
//
// The log itself is intact, so the node follows and votes meanwhile. When no other node has all of
// the log, this node leads as well, until another one can.
//
// Part of the server actor.
#pragma once

#include <functional>
#include <string>

#include "actors/core/backoff.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/server/log_relay.h"
#include "actors/protocol/server/server_part.h"

namespace troupe {

class state_repairer : server_part {
 public:
  // Makes the node continue from a snapshot that the sink has kept, and reports whether that
  // worked.
  using installer = std::function<void(const storage::snapshot_meta&, std::function<void(bool)>)>;

  state_repairer(const server_part& base, const own_leader& leader, installer install);

  const machine_state& state() const { return state_; }
  bool state_missing() const { return state_.missing; }
  std::string why_missing() const;
  // Refuses unless the machine has halted.
  admin_reply on_rebuild_order();
  void on_machine_state(const machine_state& m);
  void on_purged(log_index upto) { purged_ = upto; }
  // A leader sends a snapshot by itself. If that one is not completed, the repairer goes on.
  void leave_it_to_leader();
  void on_tick(const tick& t);

 private:
  void fetch();
  void write_then_fetch();
  void fetch_later();
  void on_fetched(const fetched_snapshot& f);
  void end_fetcher();
  void end_node();
  void warn_once(const std::string& what);

  installer install_;
  machine_state state_;
  log_index ordered_at_;  // the commit index at the order to rebuild
  log_index purged_;      // the voter does not learn of a purge while this node leads
  bool wanted_ = false;   // a snapshot is
  snapshot_fetcher_actor fetcher_;
  size_t rounds_ = 0;  // how often all members were asked
  log_relay relay_;
  alarm again_;
  core::backoff backoff_;
  std::string told_;  // last, for people only
};

}  // namespace troupe
