// How any node answers votes and appends, and when it starts an election: the passive half of Raft
// (thesis 3.4, 3.5).
//
// Pure: time is an argument, and the caller carries out the decisions. It must keep three promises.
// It brings one event at a time. It saves durably what a decision tells it to save first, before it
// brings the next event. It writes to the log in the order of the decisions.
#pragma once

#include <algorithm>
#include <optional>
#include <variant>
#include <vector>

#include "actors/core/election_timer.h"
#include "actors/core/log_view.h"
#include "actors/core/membership.h"
#include "actors/core/messages.h"
#include "actors/core/refusal_reason.h"
#include "actors/core/timing.h"
#include "actors/core/vote_order.h"

namespace troupe::core {

// Save the vote in `reply`, then send `reply`.
struct grant {
  vote_reply reply;
};
struct vote_refusal {
  vote_reply reply;
  refusal_reason why;
};
using vote_decision = std::variant<grant, vote_refusal>;

// Save this vote, call on_vote_saved, then bring the same request again.
struct save_vote_first {
  vote wanted;
};
// Write to the log: truncate it if `truncate_after` is set, then append the batches. With
// `wait_for_flush`, send `reply` when this and all earlier writes are durable; else send it at
// once.
struct accepted_append {
  std::optional<log_index> truncate_after;
  std::vector<batch_ptr> batches;
  append_reply reply;
  bool wait_for_flush = false;
};
struct append_refusal {
  append_reply reply;
  refusal_reason why;
};

using append_decision = std::variant<save_vote_first, accepted_append, append_refusal>;

// This node needs these bytes of a snapshot: keep them, and answer with the offset that is wanted
// next.
struct accepted_piece {
  snapshot_reply reply;
};
// Only send `reply`.
struct answered_snapshot {
  snapshot_reply reply;
  refusal_reason why;
};
using snapshot_decision = std::variant<save_vote_first, accepted_piece, answered_snapshot>;

class acceptor {
 public:
  struct state {
    node_id id;
    vote saved;
    log_view log;
    uint64_t cluster = 0;      // 0 while the node belongs to none
    uint64_t incarnation = 0;  // see member; 0: none, because the node keeps its data in memory
    bool joined = false;       // another node bootstrapped this log, see storage::log_storage
    // Set when corruption took the end of the log: the last entry that this node acknowledged.
    // Until the log reaches it again, the node votes as if it had those entries.
    log_id promised;
    log_index compacted;  // a snapshot covers the log up to here, so it was committed
    duration lease{0};    // that an earlier process may have promised, with other timeouts
  };

  // A node that starts acts as if it had just heard from the leader of its saved vote. It forgot
  // when it last did, and that leader may still hold a lease that counts on this node. That is so
  // even if the vote is not committed: a late vote request of the leader may have replaced it.
  // This first lease lasts at least `recovered.lease`.
  acceptor(state recovered, const timing& timing, vote_mode mode, instant now, duration jitter);

  // -- votes ------------------------------------------------------------------------------------

  // Refuses a candidate for the first of these reasons that applies:
  // - This node leads, or it holds the lease of a live leader. Two candidates pass a lease: that
  //   leader itself, which does not lead while it campaigns, and the node to which that very leader
  //   transfers its leadership.
  // - The candidate's log is behind. Its vote is not adopted, so a node that was cut off cannot
  //   depose a leader.
  // - The candidate has the same log as this node, and `members`, the effective membership here,
  //   knows it with another data directory; or this node is a newcomer; or the candidate's leader
  //   id is below that of `floor`, the vote of this node's own candidacy.
  // - Its vote is below the saved one.
  vote_decision on_vote_request(const vote_request& request, std::optional<vote> floor,
                                bool leading, instant now, const membership& members = {}) const;

  // The caller has saved `saved` durably. `jitter` is for the election timer.
  void on_vote_saved(const vote& saved, instant now, duration jitter);

  // -- appends ----------------------------------------------------------------------------------

  // `full`: the disk has no space for commands. Requests with commands are refused, but still count
  // as a sign of the leader's life. The small entries that elect a leader, change the members or
  // tell the time still fit, and so do `spare` bytes of commands if the request may use them.
  append_decision on_append_request(const append_request& request, instant now, bool full = false,
                                    byte_count spare = {});

  // -- snapshots --------------------------------------------------------------------------------

  // Judged like an append. A snapshot that ends within what this node knows to be committed is
  // either superfluous, or contradicts a committed entry and is refused.
  snapshot_decision on_snapshot_request(const snapshot_request& request, instant now);
  // Whether a snapshot up to `last` has entries that this node lacks.
  bool lacks(const log_id& last) const {
    return last.index > committed_ && !state_.log.contains(last);
  }
  // The caller removed all entries up to here from the front of the log.
  void on_purged(const log_id& purged) { state_.log.purge(purged); }

  // -- time -------------------------------------------------------------------------------------

  // When to start an election, unless the node hears from a leader before (election_timer.h).
  instant election_deadline() const { return timer_.deadline(leased_until_); }
  // Whether the leader's lease is live at this node: then the node grants no other vote, not even
  // to itself. Only an append or a snapshot of the leader renews the lease. Granting a vote does
  // not end it, and a candidacy of this node neither ends nor renews it.
  bool lease_live(instant now) const;
  instant leased_until() const { return leased_until_; }
  // The lease does not end while the node sleeps (sleep.h). When it wakes, it goes on as if it had
  // heard from its leader at `alive`, when that one's host last answered.
  void fall_asleep(bool has_leader) { asleep_ = true, heard_ &= has_leader; }
  void wake(instant alive);
  bool asleep() const { return asleep_; }
  // This object tells the timer of grants and leaders; the caller tells it of this node's own
  // elections.
  election_timer& timer() { return timer_; }

  // -- what is known ----------------------------------------------------------------------------

  const vote& saved() const { return state_.saved; }
  const log_view& log() const { return state_.log; }
  log_index committed() const { return committed_; }
  // The greatest commit index that a leader reported; this node's log may end before it. It is not
  // verified here, so it is for people only.
  log_index cluster_committed() const { return std::max(cluster_committed_, committed_); }
  node_id id() const { return state_.id; }
  uint64_t cluster() const { return state_.cluster; }
  // 0 until the node knows that a membership with one is committed.
  founding_id founding() const { return founding_; }
  // Whether a node or a snapshot with this founding id is of another cluster.
  bool is_foreign(founding_id other) const { return are_different_foundings(founding_, other); }
  uint64_t incarnation() const { return state_.incarnation; }
  // True when another node bootstrapped this log and no membership in it names this node's data
  // directory. This node may have been a voter before it lost its disk, and now reads old entries
  // that name it as one. So it grants no vote to a candidate with the same log: several such nodes
  // could otherwise elect one of themselves under an old membership. A candidate with a longer log
  // is granted, because it knows a later membership.
  bool newcomer() const;
  // True when another node bootstrapped this log.
  bool joined() const { return state_.joined; }
  // What acknowledged() was when the node started.
  const log_id& started() const { return started_; }
  // The end of the log, or its end before corruption. A candidate whose log ends before it gets no
  // vote.
  log_id acknowledged() const { return std::max(state_.log.last(), state_.promised); }
  // True when the log lacks entries that this node acknowledged. The node must not lead then:
  // voters would compare their logs with the shorter one.
  bool lacks_entries() const { return state_.log.last() < state_.promised; }
  // The leader that this node follows. 0 when it is unknown, has been silent for longer than its
  // lease, or has not been heard from since this node started: the earlier leader may be long gone.
  node_id leader(instant now) const;

  // The log changed by other means than on_append_request(): this node led, bootstrapped the
  // cluster, or installed a snapshot.
  void on_log_written(log_view log);
  void on_joined(bool joined) { state_.joined = joined; }
  // Call it when the memberships in the log change: whether one of them names this node's data
  // directory.
  void on_named(bool named) { named_ = named; }
  void join_cluster(uint64_t cluster) { state_.cluster = cluster; }
  void on_committed(log_index committed);
  // A committed membership has this id.
  void on_founding(founding_id committed) { founding_ = committed; }

 private:
  append_reply reply_to(const append_request& request, verdict v) const;
  append_decision accept(const append_request& request);
  std::optional<refusal_reason> malformed(node_id to, const vote& leader, uint64_t cluster,
                                          log_index donated_up_to) const;
  std::optional<refusal_reason> refuses_sender(const vote& writer, log_index donated_up_to,
                                               instant now) const;
  std::optional<refusal_reason> malformed(const append_request& request) const;
  void hear_of_leader(instant now, duration at_least = {});
  void keep_promise();

  bool fit(const std::vector<batch_ptr>& batches, byte_count spare) const;

  state state_;
  timing timing_;
  vote_mode mode_;
  log_id started_;
  bool named_ = false;
  founding_id founding_;
  log_index committed_;
  log_index cluster_committed_;
  vote leased_to_;
  bool heard_ = false;
  bool asleep_ = false;
  instant leased_until_;
  election_timer timer_;
};

}  // namespace troupe::core
