// What the actors say to each other, one struct for each message.
//
// Names: `noun_request` and `noun_reply` between nodes, an imperative to a neighbour, the past
// tense for a fact. The protocol's own messages between nodes are in actors/core/messages.h.
// exchanges.h lists all messages that have a form on the wire.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "../../../proto/batch.h"
#include "../../../storage/log_storage.h"
#include "../../../storage/snapshots/snapshot_file.h"
#include "../../core/chunk_cursor.h"
#include "../../core/compaction.h"
#include "../../core/log_view.h"
#include "../../core/member_change.h"
#include "../../core/membership.h"
#include "../../core/messages.h"
#include "disk_use.h"
#include "errors.h"
#include "machine_status.h"
#include "news_messages.h"
#include "read_mode.h"
#include "route.h"
#include "snapshot_messages.h"
#include "snapshot_progress.h"
#include "subscription_messages.h"
#include "type_ids.h"
#include "usage.h"

namespace troupe {

class machine;
class open_span;

// -- clients → server → leader -------------------------------------------------------------------

// Asks the leader to put these commands into the log, in this order and next to each other. One
// outcome answers when all of them are applied. It works as a plain message and as a request.
// Without commands it is a barrier, answered when everything that the leader got before is applied.
struct propose {
  request_id id;  // follows the write through actors and nodes; the client chooses it
  frames commands;
  uint32_t hops = 0;     // how often it was forwarded; a bound ends a ping-pong between two nodes
  leader_id only_under;  // not empty: any other leadership answers not_leader
  bool notify_commit = false;                    // the sender wants `committed`, if possible
  duration patience = std::chrono::seconds(10);  // then the client stops waiting for the outcome
  // Set by a node that forwards it: the data directory that the receiver must have. A node of
  // another cluster may be at the leader's address by now. 0: any.
  uint64_t incarnation = 0;
  trace_context trace = {};
  bool frees_space = false;  // these two as in write_options
  bool evaluate = false;
  group_id group = {};
  uint64_t directory_id = 0;  // the cluster of managed hosts that it is for; 0: any
};
// A plain message to the proposer, before the outcome: the commands are committed and will be
// applied.
struct committed {
  request_id id;
  log_id at;  // of the last command
  group_id group = {};
};

// Asks for answers to these queries, all from one state.
struct read {
  request_id id;
  frames queries;
  read_mode mode = read_mode::linearizable;
  uint32_t hops = 0;
  duration patience = std::chrono::seconds(10);  // then the client stops waiting for the outcome
  byte_count most = no_bound;  // of results; where there are more, the last queries get none
  uint64_t incarnation = 0;    // as in propose
  trace_context trace = {};
  group_id group = {};
  // The read waits until the node has applied this entry, and is then a stale one. With another
  // `mode` than that, the node is the leader.
  log_index min_applied = {};
  uint64_t directory_id = 0;  // as in propose
};

// The answer to propose and read.
struct outcome {
  request_id id;
  raft_errc code = raft_errc::none;
  node_id leader;  // with not_leader: the node to ask instead, when it is known
  // The last command's place in the log. For reads, the state that answered; for a read without
  // queries that the leader answers, its read index.
  log_index index;
  // With code none there is one for each command or query, else none. A read gets those that fit.
  frames results;
  leader_id under;  // the leadership that put a write into the log; {under, index} is its log id
};

// -- to log_store --------------------------------------------------------------------------------

// Everything that the protocol knows about what is on the disk.
struct log_state {
  vote saved;
  log_id purged;
  log_tail tail;
  std::vector<leader_run> runs;
  // The memberships in the log, oldest first. The last one is effective; the others are needed when
  // the log is truncated before it.
  std::vector<std::pair<log_id, core::membership>> memberships;
  uint64_t cluster = 0;      // the checksum of the first membership's batch, 0 when there is none
  uint64_t incarnation = 0;  // of the storage, see core::member
  bool joined = false;       // see storage::log_storage
  std::optional<storage::lost_entries> missing;
  log_index compacted;  // a snapshot of this node covers everything up to here
  log_time time;        // of the last batch
  duration lease{0};    // see storage::log_storage::saved_lease
  core::disk_space space = {};

  core::log_view view() const { return {purged, runs, tail.last.index}; }
};
struct describe_log {};

// log_state answers when the vote is durable. Only the server sends this, and never with a lower
// vote.
struct save_vote {
  vote wanted;
};

// From now on the server promises leases of this length. `done` answers when that is durable. A
// longer lease of an earlier process stays saved until it must have ended.
struct save_lease {
  duration lease;
};

// Writes under `fence`, the writer's committed vote. The log store answers `fenced` unless that is
// the saved vote, so two writers may send in any order. `flushed` answers when the batches are
// durable.
struct append {
  vote fence;
  std::optional<log_index> truncate_after;
  std::vector<batch_ptr> batches;  // none: a barrier for all appends before it
};
struct flushed {
  log_id last;  // the log's end when it was flushed
};
struct prepared_reply {
  core::append_reply what;
  instant since;  // elections allow for the time that a write takes
  // Not empty: the reply acknowledges this batch without appending it, because the log has its log
  // id. The log store compares the checksums first.
  log_tail repeated = {};
};
// A follower's append. The server delegates the leader's request with it, and the log store sends
// `reply` when the batches are durable.
struct append_and_reply {
  append what;
  prepared_reply reply;
};
// The machine has applied the entries up to `last` (log_storage::note_committed).
struct note_committed {
  log_id last;
};
// Internal to log_store: it has written everything from its mailbox, and can sync.
struct sync_now {};
// Removes all entries up to `upto`, which a snapshot covers. log_state answers.
struct purge_log {
  log_index upto;
};
// `done` answers when no file has the entries that were purged before.
struct wipe_log {};
// Starts the log again behind this snapshot, the newest one, unless the log has the snapshot's last
// entry. Fenced like append. log_state answers.
struct reset_log {
  vote fence;
  storage::snapshot_meta to;
};

// See storage::log_storage::refuse. Only the server sends it, and ends then.
struct refuse_directory {
  std::string why;
};

struct read_log {
  log_index from;
  byte_count most;
};
struct log_slice {
  std::vector<batch_ptr> batches;
};

// Repairs the end of a corrupt log with the batches in `found`, which other nodes sent, and with
// those that can still be read here (storage::log_storage::restore). Only the server sends it.
struct repair_log {
  std::vector<batch_ptr> found;
};
struct repaired {
  log_state log;
  std::optional<storage::missing_batches> missing;
};
// See storage::log_storage::find.
struct find_batches {
  storage::missing_batches wanted;
  byte_count most;
};

// -- between servers, to repair a log ------------------------------------------------------------

// Asks any member, leader or not, for the missing entries that it has.
struct fetch_request {
  uint64_t cluster = 0;
  storage::missing_batches wanted;
  group_id group = {};
  core::founding_id founding = {};  // as in vote_request
};
// The batches are those of storage::log_storage::find. Another cluster's member answers
// not_allowed.
struct fetch_reply {
  std::vector<batch_ptr> batches;
};

// -- for operators --------------------------------------------------------------------------------

// Asks a member for a piece of a snapshot, from `offset` on.
struct backup_request {
  snapshot_name of;  // empty: the newest; one that was replaced can be read to its end
  uint64_t offset = 0;
  group_id group = {};
  // Asks for whole batches of the log from this entry on instead.
  log_index log_from = {};
};
// Without bytes, the snapshot ends here. The answer is not_allowed when there is no such snapshot.
struct backup_reply {
  snapshot_name of;
  std::string bytes;
};

// -- to state_machine ----------------------------------------------------------------------------

// A client and its part of a batch's results: those of `count` consecutive commands. The claims of
// a batch are in the order of its commands.
struct claim {
  route to;
  request_id id;
  uint32_t count = 0;
  size_t bytes = 0;     // of their frames
  bool notify = false;  // of the commit
  // Of a sampled write: its whole way, and the stage that it is in.
  std::shared_ptr<open_span> span = {}, stage = {};
};

// All entries up to `upto` are committed. `batches` has those that the sender has at hand, in
// order; the machine reads earlier ones from the log. `claims[i]` belongs to `batches[i]`; `claims`
// is empty when no client waits.
struct apply {
  log_index upto;
  std::vector<batch_ptr> batches;
  std::vector<std::vector<claim>> claims;
  bool report = false;  // the sender wants to get `applied`
};
// All entries up to `upto` are applied.
struct applied {
  log_index upto;
  log_time due;        // machine::due
  log_time time = {};  // machine::time_of_state
  machine_version version = {};
};

// Asks for an answer when all entries up to `index` are applied.
struct query {
  log_index index;
  route to;
  request_id id;
  frames queries;
  instant until = instant::max();  // then the query is refused
  byte_count most = no_bound;      // as in read
  std::shared_ptr<open_span> span = {};
  bool asks_for_index = false;  // the outcome has `index`, even if more is applied

  // The memory that a waiting query takes: a barrier has no bytes of its own.
  size_t cost() const { return queries.bytes().size() + 64; }
};
// Asks for the hash of the log up to `index`, which must be equal on all nodes.
struct hash_log {
  log_index index;
  group_id group = {};
  std::optional<log_index> results_after = {};  // asks for the marks of the results instead
};
struct log_hash {
  std::optional<uint64_t> hash;  // none: the entry is not applied, or was purged
  std::vector<core::result_mark> results = {};
};
// Internal to state_machine: compute more of a digest.
struct digest_more {};
// To the server: the machine had this digest at an entry that asked for one.
struct digested {
  log_index at;
  state_digest digest;
};
// To the machine, and from there to the sink: the majority had another digest at this entry.
struct diverged {
  log_index at;
  std::string why;
};
// Internal to state_machine: it has served everything from its mailbox, and can answer more
// queries.
struct answer_more {};
// Runs `what` between two batches, then answers. `what` never throws.
struct visit {
  std::function<void(machine&)> what;
};
// A query of this node's own state. It is answered with an `outcome` as soon as applied entries
// make its result differ from `idle_result`, or with `dropped` when the same asker sends another
// one.
struct standing_query {
  std::string asker, question, idle_result;
};

// -- leader and its replicators ------------------------------------------------------------------

// A batch was added to the log.
struct replicate {
  batch_ptr batch;
  log_index committed;
  bool may_wait = false;  // other followers make a quorum, so it may go with the next heartbeat
};
// The replicator must have this round acknowledged, unless a request carried it already, and spread
// `committed`.
struct confirm {
  uint64_t round;
  log_index committed;
};
// What each further append_request says.
struct leader_news {
  std::optional<std::chrono::seconds> time_offset;
  bool use_reserve = false;
  core::founding_id founding = {};

  bool operator==(const leader_news&) const = default;
};
// The follower answered a request of this session, which was sent at `sent`.
struct acked {
  // What a follower says about itself, as in append_reply.
  struct follower_report {
    log_time clock;
    std::chrono::milliseconds clock_set_by{0};
    log_id started = {};
    log_index applied = {};
    core::version_offer versions = {};
    bool disk_full = false;
    std::optional<core::founding_id> founding = {};
  };

  core::session session;
  node_id from;
  log_id durable;  // empty: the follower follows, and claims nothing else
  instant sent;
  uint64_t round = 0;
  uint64_t incarnation = 0;            // of the follower
  std::chrono::milliseconds lease{0};  // these two as in append_reply
  bool asleep = false;
  // The reply to a piece of a snapshot has none. The follower's last report holds then.
  std::optional<follower_report> report = {};
};
// The follower of this session has lost entries, so the leader counts nothing that it acknowledged
// before.
struct forgot {
  core::session session;
  node_id from;
  bool replaced;  // it has another disk: what it acknowledges later does not count either
};
// A follower promised a greater vote: this leadership is over.
struct outvoted {
  vote saved;
};
// The last message of a leader: all entries up to `committed` were committed when it ended.
struct led {
  log_index committed;
  std::optional<std::chrono::seconds> time_offset = {};  // as in append_request
};
// The leader has committed the first membership with this id. Its server does not follow the
// commit index while the node leads.
struct founding_committed {
  core::founding_id id;
};
// The disk is full. The server purges the log up to the snapshot, and the machine makes a new one.
struct make_room {};
// The leader put `members` into the log at `at`, and they are effective. The server answers with
// handles of all other members.
struct adopt {
  vote leader;
  log_id at;
  core::membership members;
};
struct peer_handles {
  std::map<node_id, caf::strong_actor_ptr> peers;  // each a peer_actor
};
// To the server: the leader transfers its leadership to `to`, so this node may grant that node its
// vote; 0 ends the transfer. To the leader: its leadership ends in favour of that of `to`.
struct handing_over {
  node_id to;
};
// Internal to leader: it has gathered everything from its mailbox, and can seal the batch.
struct seal_now {};

// -- to edge and herald --------------------------------------------------------------------------

// Threads have pushed something into the intake.
struct wake {};
// There are news on the board.
struct stir {};

// -- time ----------------------------------------------------------------------------------------

// An alarm that the actor set for itself; stale unless the epoch is the alarm's.
struct tick {
  uint64_t epoch = 0;
};

// -- administration ------------------------------------------------------------------------------

// Bootstraps a new cluster with this membership. `done` answers when the membership is written.
// Idempotent. The answer is not_allowed on a node of another cluster, or when other members have
// one.
struct initialize {
  core::membership members;
  group_id group = {};
};
struct done {};
// Changes settings of this node while it runs.
struct configure {
  std::optional<bool> elections;   // it starts elections by itself
  std::optional<bool> heartbeats;  // it sends them while it leads
  std::optional<core::compaction> compaction;
  bool uses_lease = false;  // from now on the program relies on the lease, which heartbeats renew
};

struct change_members {
  std::vector<core::member_change> changes;  // applied in order, as one
  bool retain = false;                       // voters that are removed become learners
  core::precondition only_if;
};
struct abort_change {};  // goes back to the quorum from before the change under way
// Transfers the leadership to `to`, or to the most suitable voter when `to` is 0.
struct transfer {
  node_id to;
};
struct abort_transfer {};
struct elect {  // the node `who` starts an election now; refused while another node leads
  node_id who;
};
struct snapshot_now {  // the node `who` makes a snapshot; the answer tells where it ends
  node_id who;
  // It also purges its log, and answers when its files have nothing that was erased or overwritten
  // before. Releases before 0.8.0 ignore this.
  bool erases = false;
};
struct purge_now {  // the node `who` purges its log up to `upto`, as far as its snapshot covers it
  node_id who;
  log_index upto;
};
// For good; refused unless all members support `to`. Also raises the cluster version as far as all
// members support it. A group that has slept first answers `busy`, until it has heard its members.
struct switch_version {
  machine_version to;
};
// All members compare the digests of their states at a new entry, which the answer names. The
// results come later, in each member's machine_status.
struct check_states {};
struct rebuild {  // the node `who`, whose machine has halted, begins to fetch another member's
                  // snapshot
  node_id who;
};
// For a host of groups itself: a HostRequest or a Pulse of proto/host.proto.
struct host_command {
  std::string bytes;
  bool is_pulse = false;
};
using admin_command =
    std::variant<change_members, abort_change, transfer, abort_transfer, elect, snapshot_now,
                 purge_now, switch_version, check_states, rebuild, host_command>;

// Any member takes this request and forwards it to the leader, or to the node that the command
// names.
struct admin_request {
  request_id id;
  admin_command command;
  duration patience = std::chrono::seconds(10);  // for a node to catch up; then the order fails
  uint32_t hops = 0;
  uint64_t incarnation = 0;  // as in propose
  group_id group = {};
  uint64_t directory_id = 0;  // as in propose
};
// With `none` the order is done: a change is committed, a new leader is known, or a candidate asks
// for votes. After some errors a part is done, and `why` says which.
struct admin_reply {
  raft_errc code = raft_errc::none;
  node_id leader;          // with not_leader: the node to ask, when it is known
  log_id at;               // the last membership written for a change; of a snapshot: its end
  std::string why;         // one line, for people
  std::string bytes = {};  // of a host_command: a HostReply or a PulseReply
};

// The board of a node (actors/protocol/board/metrics.h) as other nodes and operators see it.
struct status_request {
  node_id of;  // a member that the node asks in its turn; 0: the node itself
  group_id group = {};
  // A warning from a member of that cluster.
  std::optional<core::suspect> suspect = {};
  uint64_t cluster = 0;
};
struct status {
  struct peer {
    node_id id;
    log_index matched;
    std::string state;
    uint64_t last_ack_ms = 0;
    byte_count in_flight;
    snapshot_progress snapshot;  // that is sent to it
  };
  node_id id;
  std::string role;
  troupe::vote vote;
  node_id leader;
  log_index last, committed, applied, snapshot, purged;
  core::membership members;
  log_id membership_at;  // its place in the log
  bool membership_committed = false;
  core::membership committed_members;  // the newest that is known to be committed
  std::vector<peer> replication;
  std::string version;
  snapshot_progress making, receiving, restoring;
  std::string state_lost;  // why the machine has no state; empty: it has one
  disk_use disk;           // empty: the node does not tell
  // How many writes that it led, and how many syncs of its log, took up to each of `time_bounds`
  // (board/measurements.h) and longer.
  std::vector<uint64_t> write_times, sync_times;
  // Those and the following are empty if the node does not tell.
  uint64_t incarnation = 0;  // of its data directory
  uint64_t run = 0;          // a random number, drawn at each start
  std::chrono::seconds time_offset{0}, clock_skew{0};
  std::optional<troupe::usage> usage = {};
  machine_status machine = {};
  std::string client_address = {};  // node_config::client_address
  bool asleep = false;
  std::string obstacle = {};        // why it would not take a write (board/health.h)
  core::founding_id founding = {};  // as in metrics
  // The addresses in `members` may be those of the cluster that this one was copied from.
  bool is_relocated = false;
  log_index erased = {};  // these two as in metrics
  bool is_erasing = false;
};

}  // namespace troupe

#include "wire.h"
