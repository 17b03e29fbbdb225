// The public state of a node, as plain values (observed.h keeps the current ones).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "../../../proto/ids.h"
#include "../../core/membership.h"
#include "../messages/disk_use.h"
#include "../messages/errors.h"
#include "../messages/machine_status.h"
#include "../messages/snapshot_progress.h"
#include "../messages/usage.h"

namespace troupe {

// `outsider`: a node that its cluster removed, or has not added yet.
enum class node_role : uint8_t { learner, follower, candidate, leader, outsider };

// `stopping`: the node refuses everything, but its log store has not ended yet. `failed`: its disk
// or its machine failed; metrics::failure has the reason.
enum class node_life : uint8_t { starting, running, stopping, stopped, failed };

// The time in which one leader, and no other, may do work that must not be done twice at once.
struct leader_lease {
  leader_id id;
  // Greater than that of every earlier leadership: the index of this one's first entry.
  uint64_t fencing_token = 0;
  instant from, until;  // `until` grows while a quorum answers
};

struct metrics {
  struct peer {
    log_index matched;             // this much of the leader's log is on the peer's disk
    std::optional<instant> heard;  // when the last request that it answered was sent; none yet
    // One word: streaming, probing, snapshot, unreachable, refuses, replaced or asleep; empty at
    // first.
    std::string_view state;
    byte_count in_flight;  // sent and not acknowledged
    instant answered;      // when its last answer came, or when the leader began to ask it

    bool operator==(const peer&) const = default;
  };

  // Totals since the node was started. Two readings give a rate; a quotient tells how many appends
  // shared a sync, or how many commands a batch.
  struct counts {
    uint64_t candidacies = 0;  // elections that the node started
    uint64_t leaderships = 0;
    uint64_t appends = 0, syncs = 0;     // of its log
    duration syncing{};                  // the time that these syncs took
    uint64_t batches = 0, commands = 0;  // applied, including those of the old log

    bool operator==(const counts&) const = default;
  };

  node_id id;
  // While the node starts, all fields below are unknown.
  node_life life = node_life::starting;
  raft_errc failure = raft_errc::none;
  std::string failure_text;
  bool is_program_refused = false;  // so a restart of the node in this process would fail again

  node_role role = node_role::learner;
  troupe::vote vote;  // on its disk
  leader_id leader;   // the leadership that the node follows or holds; empty when it knows of none

  bool disk_full = false;   // the node refuses commands until there is space, and answers reads
  disk_use disk;            // as of up to a second ago; empty where nobody looks (disk_watch.h)
  duration longest_sync{};  // of the log, since disk_watch took the last one
  log_id last;              // the log's end on its disk
  // Where the log ended before corruption took its end; empty: nothing is missing. The node starts
  // no election until its log is repaired.
  log_id lost;
  // Why the machine has no state; empty: it has one, or is loading one. Without a state this node
  // applies and answers nothing until another node sends a snapshot.
  std::string state_lost;
  log_index found;  // the part of the log that was there at the start and was not overwritten
  log_index committed, applied, snapshot, purged;  // as far as this node knows
  // The snapshot that this node makes, the one that it receives, and the one that its machine
  // loads. Each is empty when there is none.
  snapshot_progress making, receiving, restoring;
  std::map<node_id, snapshot_progress> sending;  // by follower
  // The node's files have nothing that the entries up to here have erased or overwritten.
  log_index erased;
  bool is_erasing = false;  // it removes such data now
  // The greatest commit index that a leader told this node. Never below `committed`.
  log_index cluster_committed;

  core::membership members;  // the effective ones, committed or not
  log_id members_at;
  // While `members` are not committed: the newest that are known to be; see committed_members().
  core::membership members_before;
  log_id members_before_at;

  // At a leader only, and up to a heartbeat old. The times are those of the actors' clock, which is
  // std::chrono::steady_clock in production.
  std::optional<instant> quorum_acked;  // a write quorum followed it at this time
  std::map<node_id, peer> replication;

  counts totals;
  troupe::usage usage;

  // How far the time of the log (machine::set_time) is ahead of the clocks of a quorum: add it to a
  // date in a command, and subtract it from one in a result (core/time_offset.h). Empty until a
  // leader has committed an entry since this node started.
  std::optional<std::chrono::seconds> time_offset;
  // How far this node's clock is ahead of the cluster time, which is the log's less that offset.
  std::chrono::seconds clock_skew{0};
  // At a leader whose machine has applied everything of earlier ones. Listeners of the board get it
  // only while it is valid.
  std::optional<leader_lease> lease;
  machine_status machine;
  bool asleep = false;        // an idle replica on a host, which sends and expects no heartbeats
  instant woke_at;            // a leader's last sleep ended then
  duration stall_timeout{0};  // on busy hosts, a leader waits so much longer for its followers
  uint64_t cluster = 0;       // the id of the node's cluster; 0 while it has no log
  // Its leader takes only commands that free space: its disk is full, or those of a quorum are.
  bool short_of_space = false;
  log_id last_applied = {};  // `applied` with its leader
  // Tells the cluster from an earlier one at the same addresses, which had the same `cluster`.
  // 0 until the node knows that one is committed.
  core::founding_id founding = {};
  std::string hang = {};  // names the request in which the machine hangs, if any
  // Since the start: whether commands or timers have had results, and other ones than at a member.
  bool has_results = false, results_differ = false;

  bool members_committed() const { return members_at.index <= committed; }
  // Empty while no membership is known to be committed, for example right after a restart.
  const core::membership& committed_members() const {
    return members_committed() ? members : members_before;
  }
  const log_id& committed_members_at() const {
    return members_committed() ? members_at : members_before_at;
  }
  // Everything that the log held at the start is committed and applied again, or was overwritten.
  // A leader has said so: the saved commit index alone is not enough.
  bool recovered() const {
    return life == node_life::running && std::min(committed, cluster_committed) >= found &&
           applied >= found;
  }
};

// Whether operators are told of this metrics::clock_skew.
constexpr bool is_wrong_clock(std::chrono::seconds skew) {
  return std::chrono::abs(skew) >= std::chrono::seconds(5);
}

std::string_view to_string(node_role role);
std::string_view to_string(node_life life);

}  // namespace troupe
