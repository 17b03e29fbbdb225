// One leadership, from the election that it won to its end: the commit rule, read confirmation, the
// lease, and the number of batches under way (thesis 3.5, 3.6.2, 6.4).
//
// Pure. Each leader actor owns exactly one, and both end together, so no state of an old leadership
// survives.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "actors/core/log_view.h"
#include "actors/core/member_change.h"
#include "actors/core/time_offset.h"
#include "actors/core/timing.h"

namespace troupe::core {

class leadership {
 public:
  struct options {
    core::timing timing;
    size_t rounds = 2;  // batches under way at once; more would only be smaller
    // How long the voters took to save their votes. To follow this leader, they save another one.
    duration election{0};
  };

  // `elected`: the committed vote. `members`: the effective membership, which is at `members_at` in
  // the log. `tail`: the end of the log at that moment.
  leadership(const vote& elected, const membership& members, const log_id& members_at,
             const log_tail& tail, options o, instant now);

  // -- the log ----------------------------------------------------------------------------------

  // Whether the next batch should be sealed now; else it should wait and grow.
  bool may_append() const { return under_way_.size() < options_.rounds; }
  const log_tail& last() const { return last_; }
  void on_appended(const log_tail& last, instant now);

  // This node's own disk has all entries up to `durable`. The leader counts itself only by
  // this call, because it writes in parallel with replication (thesis 10.2.1). Both functions
  // return the new commit index when it moved.
  std::optional<log_index> on_flushed(const log_id& durable, instant now);
  // A follower answered, now, a request that was sent at `sent` and carried `round`. An empty
  // `durable` says only that it still follows. `lease` is the follower's, which is shorter than the
  // leader's while timeouts are raised one node at a time; 0: the same as the leader's.
  std::optional<log_index> on_acked(node_id from, const log_id& durable, instant sent,
                                    uint64_t round, instant now, duration lease = {});

  // `id` lost entries: its acknowledgements count again only after it repeats them. `replaced`: it
  // lost its disk, so its earlier answers do not count as signs of life either.
  void forget(node_id id, bool replaced);

  log_index committed() const { return committed_; }

  // -- the time of the log ----------------------------------------------------------------------

  // A member's clock showed this at some time between `sent` and now. 0: the member does not tell.
  // `set_by` is as in append_reply.
  void on_clock(node_id from, log_time clock, instant sent, instant now,
                std::chrono::milliseconds set_by = {});
  // The clocks of a write quorum show at least this; `own` is what this node's clock shows. A clock
  // that may show the same counts as such, however long its answer took. So the time does not jump
  // when a quicker answer comes.
  log_time agreed_time(instant now, log_time own) const;
  // What the systems' clocks show, which may have been set since the members started.
  clock_bounds shown_time(instant now, log_time own) const;

  // -- membership (thesis 4) --------------------------------------------------------------------

  // The effective membership: the newest in the log, committed or not.
  const membership& members() const { return chain_.back(); }
  const log_id& members_at() const { return members_at_; }
  bool members_committed() const { return members_at_.index <= committed_; }
  // True when an entry of this leader and the effective membership are both committed: then another
  // membership may be proposed. Without an own committed entry, two leaders could change the same
  // membership in two ways whose quorums do not meet.
  bool settled() const;
  // Whether `next` may be appended now. While the effective membership is not committed, `next`
  // must share a whole quorum tree with it and with all others since the last committed one. That
  // is the way back out of a change that cannot be finished. A membership with the same quorums is
  // always allowed.
  bool may_propose(const membership& next) const;
  // `next` was appended at `at`, which may_propose() allowed. Nothing is known of new members yet,
  // and removed ones are forgotten.
  void on_membership(const membership& next, const log_id& at);

  // The member slept until now, so its silence says nothing. This renews no lease.
  void on_woken(node_id id, instant now);
  // The member's host answers. That counts as a sign of life, but at most until `stall_timeout`
  // after the member's own last answer. It renews no lease and confirms no read.
  void on_host_alive(node_id id, instant now, duration stall_timeout);
  // The member answered within the last lease.
  bool answers(node_id id, instant now) const;
  // The same, or its host did so for it.
  bool is_alive(node_id id, instant now) const;
  // The member answers, has some of the log, and lacks at most `lag` entries.
  bool keeps_up(node_id id, uint64_t lag, instant now) const;
  // The voter that should lead next: of those in `among` that answered within the last lease, the
  // one with the greatest priority, then with the longest log. 0 when there is none.
  node_id successor(instant now, const std::set<node_id>& among) const;
  node_id successor(instant now) const { return successor(now, members().voters()); }
  // The voters that would lead better because of their disks. For longer than a lease, this node's
  // disk has been writing what they had written in a tenth of that time or less.
  std::set<node_id> quicker(instant now) const;
  // This node's disk has finished nothing for so long that it must be broken. Followers may wait
  // for older entries that only this disk has.
  bool disk_hangs(instant now) const;

  // -- reads (thesis 6.4) -----------------------------------------------------------------------

  // A read that arrives now waits until this index is applied: all that the leader has received
  // before the read, its own first entry included. Linearizability needs less; but so a client that
  // pipelines a write and a read sees its write.
  log_index read_index() const { return last_.last.index; }
  // The same for a read under the lease. Such a read does not wait for batches that are under way.
  log_index leased_read_index() const { return std::max(committed_, first_own_); }
  // Starts a round that confirms the leadership. Acknowledgements of requests that carry the round
  // count for it.
  uint64_t begin_round() { return ++round_; }
  uint64_t round() const { return round_; }
  // A write quorum has confirmed all rounds up to this one.
  uint64_t confirmed_round() const;

  // -- time -------------------------------------------------------------------------------------

  // The time at which a write quorum last followed this leader, measured from when the requests
  // were sent; at least the time of the election.
  instant quorum_heard(instant now) const;
  // A quorum answers the leader, so it accepts reads and writes. On a slow link old requests are
  // answered, so what counts is when the answers came.
  bool active(instant now) const;
  // A write quorum holds this leader's lease now, so no other node can be elected. Unlike active()
  // this needs acknowledgements of the quorum: a node that granted this leader its vote may grant a
  // greater one a moment later.
  bool leased(instant now) const;
  // When that ends without further answers, if the fastest clock runs at most `drift` times as fast
  // as the slowest; max() if this node alone is a write quorum.
  instant lease_end(double drift) const;
  // The index of this leadership's first entry.
  log_index first_own() const { return first_own_; }
  // Whether the log had only its first membership at the election.
  bool is_first() const { return first_own_ == log_index(2); }
  // When the leader gives up if no quorum answers: one lease after it became inactive.
  instant deadline(instant now) const;

  const vote& elected() const { return elected_; }
  // When the newest request that `id` has answered was sent; nullopt for a node that never answered
  // or is not a member.
  std::optional<instant> last_heard(node_id id) const;
  log_id durable(node_id id) const;

 private:
  struct peer {
    log_id durable;
    instant heard;      // when the newest answered request was sent
    duration lease{0};  // how long the leader may rely on the answer to that request
    instant answered;   // when the last answer came
    instant alive;      // the same, or later by on_host_alive()
    // How long it took to write something that this node's disk does not have yet.
    std::optional<duration> wrote_in;
    uint64_t round = 0;
    log_time clock, shown;
    instant clock_sent, clock_at;
  };
  std::optional<log_index> hold(peer& p, const log_id& durable);
  std::optional<log_index> advance();
  // The greatest of these times that a write quorum has reached; this node's own is now.
  template <class TimeOfPeer>
  instant reached(TimeOfPeer what, instant now) const;
  instant in_touch(instant now) const;

  vote elected_;
  // The last committed membership and all later ones; the last one is the effective membership.
  std::vector<membership> chain_;
  std::deque<log_index> chain_at_;
  log_id members_at_;
  options options_;
  log_tail last_;
  log_index first_own_;
  instant since_;
  log_index committed_;
  std::deque<log_index> under_way_;        // the last index of each uncommitted batch
  std::optional<instant> flushing_since_;  // the disk has finished nothing since then
  uint64_t round_ = 0;
  std::map<node_id, peer> peers_;  // every voter and learner, this node included
};

}  // namespace troupe::core
