// The replicator actor: brings one follower's log up to the leader's, for one replication session.
//
// The leader sends every batch to the replicator, which keeps what the follower may still need,
// within a bound in bytes, and reads the rest from the log store. It sends requests as the window
// allows, and a heartbeat only when nothing else was sent for a heartbeat interval, or when the
// leader asks for one (commit_notice.h, reads.cc). A follower that needs purged entries gets a
// snapshot from a streamer, and heartbeats meanwhile. The replicator ends with its leader.
#pragma once

#include "actors/core/log_clock.h"
#include "actors/core/progress.h"
#include "actors/protocol/context/node_context.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/as_actor.h"
#include "actors/protocol/messages/deadlines.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/recent_batches.h"

namespace troupe {

class replicator {
 public:
  static constexpr const char* actor_name = "replicator";
  static constexpr bool is_quick = true;
  using handle = replicator_actor;
  struct options {
    context_ptr node;
    leader_actor leader;
    node_id peer;
    peer_actor link;
    core::session session;
    uint64_t cluster = 0;
    // Of the peer, as registered. Without an incarnation, the first answer tells it.
    core::known_directory directory;
    core::log_view log;  // the leader's, as far as it was committed
    leader_news news = {};
  };

  replicator(handle::pointer self, options o);
  handle::behavior_type behavior();

 private:
  // -- from the leader --
  void on_replicate(const replicate& m);
  void on_confirm(const confirm& m);
  void on_activity(core::activity to);
  void on_wake_up();
  void confirm_rest();
  bool untold() const;
  void hold_back(const replicate& m);
  void remember(const batch_ptr& b);
  void note_membership(const batch& b);

  // -- sending --
  void pump();
  bool gather(core::progress::step& step, std::vector<batch_ptr>& batches);
  void read_older(log_index from);
  void send(const core::progress::step& step, std::vector<batch_ptr> batches);
  void stream_snapshot();
  void on_streamed(const streamed& m);
  void end_streamer();

  // -- from the follower --
  void on_reply(uint64_t ticket, const core::append_reply& reply);
  bool take(uint64_t ticket, const core::append_reply& reply);
  void tell_leader(const core::append_reply& reply, instant sent);
  void on_conflict(uint64_t ticket, const log_id& hint);
  void on_error(uint64_t ticket);
  bool is_replaced(const core::append_reply& reply);
  void on_replaced(uint64_t ticket);

  void on_tick(const tick& t);
  void keep_alive();
  void send_now();
  instant next_heartbeat() const;
  byte_count update_bounds();
  std::string_view state() const;
  void publish();
  const core::timing& timing() const { return options_.node->config.timing; }
  instant now() const { return self_->clock().now(); }

  handle::pointer self_;
  options options_;
  core::progress progress_;
  core::log_clock clock_;
  // Consecutive batches up to the end of the log, or older ones that were just read.
  recent_batches recent_;
  uint64_t incarnation_;              // that the follower must have; 0 before its first answer
  snapshot_streamer_actor streamer_;  // while the follower needs a snapshot
  bool reading_ = false;              // older batches, from the log
  byte_count held_back_;              // of batches that wait for the next heartbeat
  bool paused_ = false;               // nothing is sent until the next heartbeat is due
  bool unreachable_ = false;          // a request failed, and none was answered since
  bool refuses_ = false;              // the follower's last answer was that it takes nothing
  bool replaced_ = false;  // the follower has another data directory than the registered one

  core::activity activity_ = core::activity::awake;
  log_index committed_;
  // The commit index that the follower knows: at most the last entry that a request showed it to
  // have.
  log_index committed_sent_;
  log_index read_at_;        // the end of the log when the newest round began
  uint64_t round_ = 0;       // the newest to be confirmed
  uint64_t round_sent_ = 0;  // the greatest round that a request carried
  instant last_sent_;
  instant last_answer_;
  deadlines deadlines_;
  alarm heartbeat_;
};

}  // namespace troupe
