// The search for another leader while this node cannot serve, or another one is better off: its
// disk is full, its machine has no state or is stalled, its disk is far slower than that of another
// voter, or it was marked to never campaign. A node that is no better off declines. When all have
// declined, they are asked again after a pause.
//
// Meanwhile the leader goes on. With a full disk it answers reads, and writes what
// core/space_policy.h allows. Without a state in its machine it applies nothing: it leads because
// no other node has all of its log, and brings the others up to date.
//
// Part of the leader actor.
#pragma once

#include <functional>
#include <set>

#include "actors/core/backoff.h"
#include "actors/protocol/leader/evaluation_queue.h"
#include "actors/protocol/leader/leader_part.h"
#include "actors/protocol/leader/machine_watch.h"
#include "actors/protocol/leader/member_keeper.h"

namespace troupe {

class relief : leader_part {
 public:
  relief(leader_part part, const evaluation_queue& evaluations, const member_keeper& members,
         std::function<void()> tell_time);

  bool has_state() const { return !state_.missing; }
  bool can_serve() const { return !space_.is_full() && has_state(); }
  // Whether the machine is behind the start of the log. A snapshot that it still loads may prove
  // corrupt.
  bool lacks_state() const { return node().facts->machine.applied.load() < purged_; }
  // The answer to a write for which there is no space.
  raft_errc why_no_space() const;
  // As in core::transfer_request.
  log_index purged_without_state() const;

  // Whether an evaluation runs that may hang, and of which the other members cannot know yet.
  bool has_unreported_evaluation() const;

  // Whether this follower would keep clients waiting while this node could serve them, as while it
  // loads a large snapshot or replays a long log.
  bool would_pause(node_id successor) const;

  void on_disk_changed() { begin_anew(); }
  void on_machine_state(const machine_state& m);
  void on_purged(log_index upto) { purged_ = std::max(purged_, upto); }
  void on_follower(node_id id, log_index applied) { machine_.on_follower(id, applied); }
  void on_declined(node_id id) { declined_.insert(id); }

  // Call it at intervals, also during a transfer. Returns the node to ask next; 0: none for now.
  node_id find_successor(bool is_transferring);

 private:
  void begin_anew();
  bool is_machine_stalled();
  node_id choose(std::set<node_id> better_off);
  // On a busy host, disk and machine may be late by the stall timeout, since they serve all groups.
  instant lenient_now() const { return now() - node().policy->share.stall_timeout(); }

  const evaluation_queue& evaluations_;
  const member_keeper& members_;
  const std::function<void()> tell_time_;
  machine_state state_ = options_.state;
  log_index purged_ = options_.log.purged().index;
  machine_watch machine_{timing(), node().config.longest_command};
  std::set<node_id> declined_;
  instant next_search_;
  core::backoff backoff_{timing().rpc_timeout(), std::chrono::minutes(1)};
};

}  // namespace troupe
