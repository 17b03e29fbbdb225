// The messages between the protocol objects of two nodes (thesis 3.4, 3.5), as plain values.
// actors/protocol/messages/wire.h has their wire format.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "../../proto/batch.h"
#include "../../proto/ids.h"
#include "../../proto/trace_context.h"
#include "membership.h"
#include "versions.h"

namespace troupe {

// Each request between nodes names the group that it is for, if its receiver is a host of many
// groups (actors/group_host.h). 0: the only group of a plain node.
using group_id = strong<struct group_id_tag>;

}  // namespace troupe

namespace troupe::core {

// Identifies one replication stream of one leadership to one peer. Every message of a stream
// carries its session, and a message of another session is dropped. So an acknowledgement from
// before a follower was removed, wiped or added again never counts afterwards.
struct session {
  vote leader;
  log_id membership;
  uint64_t stream = 0;

  bool operator==(const session&) const = default;
};

struct vote_request {
  node_id from;
  node_id to;              // the receiver refuses a request that an outdated address brought to it
  uint64_t candidacy = 0;  // echoed: a late grant is not counted for another candidacy
  vote wanted;
  log_id last;           // of the candidate's log
  vote handed_by;        // the leader that transfers its leadership to the candidate; else empty
  uint64_t cluster = 0;  // checksum of the first membership; requests of other clusters are refused
  uint64_t incarnation = 0;    // of the candidate, see member
  std::string address;         // where the candidate is; empty: where the membership says
  known_directory voter = {};  // what the candidate's membership says about `to`
  group_id group = {};
  founding_id founding = {};  // the committed one; requests of another founding are refused
};

struct vote_reply {
  node_id from;
  uint64_t candidacy = 0;
  bool granted = false;
  vote saved;  // the voter's promise; never the vote of its own candidacy
  log_id last;
  uint64_t incarnation = 0;  // of the voter
  bool led = false;          // the voter leads, or its leader is alive
  bool removed = false;  // the candidate is behind, and no member in the voter's log; for people
  log_time time;         // of the log, as far as the voter knows (log_clock.h)
};

struct append_request {
  node_id to;
  core::session session;
  log_id previous;      // the entry right before the first batch
  log_index committed;  // the leader's; a follower uses it up to what this request verifies
  uint64_t round = 0;   // echoed; confirms reads
  uint64_t cluster = 0;
  uint64_t incarnation = 0;        // the data directory that the follower must have; 0: any
  std::vector<batch_ptr> batches;  // empty in a heartbeat and in a probe
  log_time time;                   // of the log, when the request was sent (log_clock.h)
  log_id acknowledged = {};        // these two as in the follower's `member`
  log_time founded = {};
  // See time_offset.h. Empty: the leader does not know it yet.
  std::optional<std::chrono::seconds> time_offset = std::chrono::seconds(0);
  std::vector<traced_write> traces = {};  // in the batches
  bool use_reserve = false;               // the leader takes only commands that free space
  bool sleep = false;                     // no further heartbeat may come (sleep.h)
  group_id group = {};
  founding_id founding = {};  // as in vote_request
  // Not 0: the sender is a voter that never campaigns, and gives its log away. The log ends here,
  // with an entry of the session's leader (acceptor::refuses_sender).
  log_index donated_up_to = {};

  // What the sender knows of the follower's data directory.
  known_directory directory() const { return {incarnation, acknowledged, founded}; }
  void set_directory(const known_directory& d) {
    incarnation = d.incarnation;
    acknowledged = d.acknowledged;
    founded = d.founded;
  }
};

enum class verdict : uint8_t {
  matched,   // `previous` is in the follower's log
  conflict,  // `previous` is not in it; the leader continues at `hint`
  rejected,  // the follower promised a greater vote, `saved`
  failed,    // the follower cannot write
  replaced,  // it has another data directory than the one that the leader knows
};

struct append_reply {
  core::session session;
  uint64_t round = 0;
  core::verdict verdict = verdict::failed;
  log_id durable;  // the follower's disk has all entries up to here; empty: no claim
  log_id hint;
  vote saved;
  uint64_t incarnation = 0;  // of the follower
  // What the follower's clock shows. 0: it does not tell.
  log_time clock;
  // Where the follower's log ended when it started. Empty once a later entry is registered.
  log_id started = {};
  // The follower's system clock was set since it started, and shows so much more than `clock`.
  std::chrono::milliseconds clock_set_by{0};
  log_index applied = {};  // by the follower's state machine; 0: not known
  version_offer versions = {};
  // With `failed`: that is the only reason, and the follower follows the leader all the same.
  bool disk_full = false;
  bool asleep = false;  // the follower expects no heartbeats
  // How long it refuses other candidates after each request. 0: it does not tell.
  std::chrono::milliseconds lease{0};
  // The follower's committed founding id; 0 if its log has no id at all. Empty if the log has an id
  // that is not committed yet, or if the follower's version does not tell.
  std::optional<founding_id> founding = {};
};

// A piece of a snapshot, for a follower that needs entries which the leader's log no longer has
// (thesis 5.3). A request without bytes asks how much the follower has; one at the end of the
// snapshot also asks it to install the snapshot.
struct snapshot_request {
  node_id to;
  core::session session;
  uint64_t cluster = 0;
  uint64_t incarnation = 0;  // the data directory that the follower must have; 0: any
  snapshot_name snapshot;
  uint64_t offset = 0;
  std::string bytes;
  uint64_t length = 0;  // of `bytes` before zstd compressed them; 0: they are not compressed
  group_id group = {};
  founding_id founding = {};     // as in vote_request
  log_index donated_up_to = {};  // as in append_request
};

struct snapshot_reply {
  core::session session;
  core::verdict verdict = verdict::failed;  // never `conflict`
  uint64_t wanted = 0;                      // the offset of the first byte that the follower lacks
  bool installed = false;  // also true when the follower's log has all that is in the snapshot
  vote saved;
  uint64_t incarnation = 0;            // of the follower
  std::chrono::milliseconds lease{0};  // as in append_reply
};

// The leader asks `to`, which has its whole log, to become the leader (thesis 3.10).
struct transfer_request {
  node_id to;
  vote leader;  // the sender; `to` obeys only while this is its saved vote
  log_id last;  // of the leader's log
  uint64_t cluster = 0;
  group_id group = {};
  // The last entry purged from the log of a leader that has lost its state. 0 from any other
  // leader, and from versions without this field.
  log_index purged_without_state = {};
};
struct transfer_reply {
  bool accepted = false;  // `to` has started an election
};

}  // namespace troupe::core
