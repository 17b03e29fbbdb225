// The interface of a replicated state machine, which a program implements.
//
// Implement `machine` and hand it to a node; the state_machine actor hosts it. Every node applies
// the same commands in the same order, so `apply` must be deterministic: no clock, no randomness,
// no address-dependent iteration order in results.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "proto/file_place.h"
#include "proto/frames.h"
#include "proto/ids.h"
#include "proto/machine_entries.h"
#include "proto/state_digest.h"

namespace troupe {

class command_format;
namespace core {
class membership;  // actors/core/membership.h
}

// A machine's state as bytes, in pieces.
class snapshot_source {
 public:
  virtual ~snapshot_source() = default;

  // The next piece, of any size above 0. An empty piece means that there are no more. An error is
  // final.
  virtual absl::StatusOr<std::string> next() = 0;

  // Where a file has the piece that next() returned last. The snapshot may then hard-link that file
  // and not write the piece. Give a file's pieces in order, with no others in between. The file
  // must keep its name while the source exists, and those bytes for ever: it may be removed, but
  // never overwritten or cut. A source that passes on the pieces of another one forwards this call.
  virtual std::optional<file_place> place_of_piece() const { return std::nullopt; }

  // Bytes of memory that the source holds to keep the old state readable. When they are many, the
  // node reads the state as fast as the disk takes it, whatever the rate.
  virtual size_t held() const { return 0; }

  // The last log entry that the state includes, or 0 when that is not known. Only a source that a
  // node passes to `restore` knows it.
  virtual log_index last() const { return {}; }
};

// Computes the digest of a machine's state in steps.
class digest_source {
 public:
  virtual ~digest_source() = default;

  // Does a millisecond's work or less, and returns the digest when it is complete. An exception
  // gives the digest up.
  virtual std::optional<state_digest> next() = 0;
};

// For a small state: the hash of these bytes, which equal states must have in common.
std::unique_ptr<digest_source> digest_of(std::string_view bytes, uint64_t scheme = 0);
// For a large one whose snapshot has such bytes. Null for null.
std::unique_ptr<digest_source> digest_of(std::unique_ptr<snapshot_source> bytes,
                                         uint64_t scheme = 0);

// Only one thread at a time calls a machine, so it needs no lock of its own.
class machine {
 public:
  virtual ~machine() = default;

  // Applies consecutive committed commands, in order. `first` is the log index of the first one.
  // Must add exactly one result for each command. A command is bytes that some client sent: answer
  // a command that makes no sense with a result that says so, never with an exception.
  virtual void apply(log_index first, frames_view commands, frames& results) = 0;

  // Answers one question about the state as of the last `apply`, with a single result. Must not
  // change the state.
  virtual void query(std::string_view question, frames& results) = 0;

  // The state as of the last `apply`. The node reads it while it applies more commands, and the
  // source must keep giving the old state. Commands wait for this call and for each piece, so
  // neither may take long: do not copy the state here, and give pieces of about 64 KiB. There is
  // one source at a time; it is destroyed before the machine, and before `restore` is called.
  //
  // Null means "not now": the node asks again later. A machine without snapshots, which is the
  // default, makes its node keep the whole log.
  virtual std::unique_ptr<snapshot_source> begin_snapshot() { return nullptr; }

  // Loads a snapshot: replaces the whole state by what a source of such a machine gave. kDataLoss
  // means that the snapshot cannot be right and the old state is still there; the node then looks
  // for another snapshot. After any other error the state is unknown, and the node ends.
  virtual absl::Status restore(snapshot_source& from);

  // `ctl restore` or `ctl recover` began a new cluster with this state, and its log continues after
  // `last`, above every index of the old cluster. The old cluster may have gone on beyond this
  // state: a machine that hands out numbers from a counter raises that counter to `last` here.
  virtual void begin_new_cluster(log_index last) { skip(last); }

  // The digest of the state as of the last `apply`, under the rules of begin_snapshot: the two
  // have one source at a time between them. It must be equal on all replicas that are right,
  // however they store their state. Null, the default: this replica takes no part in the
  // comparison.
  virtual std::unique_ptr<digest_source> begin_digest() { return nullptr; }

  // -- for a machine that wants to know the members -----------------------------------------------

  // The members from the log entry `at` on. Called for each committed membership, in log order
  // between the commands; a joint one is followed by its successor. After `restore`, and after a
  // start with a state on the machine's own disk, it is called with the membership that is in
  // effect there. So one replica may hear of a membership twice, and miss some that another hears
  // of: keep it, and do not count calls. Equal voters may come again with other details.
  virtual void set_membership(const log_id& /*at*/, const core::membership& /*members*/) {}

  // -- for a machine whose rules change after a release -------------------------------------------

  // The versions whose rules it has. The node asks once, at its start. The cluster switches at one
  // log entry, when all members support the new version (node_config::auto_upgrade). A node whose
  // log or snapshot has another version stops applying.
  virtual version_range supported_versions() const { return {}; }
  // Follow the rules of this version from now on; until the first call, those of the oldest. Called
  // before `restore` with the snapshot's version, and at each switch. It must not change the state.
  virtual void set_version(machine_version /*now*/) {}
  // Converts the state at a switch, after set_version: once for each version on the way. An empty
  // state must stay equal to a new one. A machine on its own disk makes the change durable together
  // with the `skip` that follows, or it would convert twice after a crash.
  virtual void migrate(machine_version /*to*/) {}

  // -- for a machine in which things happen by themselves, such as keys that expire ---------------

  // The time at which the leader put the next commands into the log. It is the same on every node,
  // never goes back, and runs on evenly whatever happens to a clock; so results may depend on it.
  // Not called for commands from before all nodes knew the time. It may be ahead of the calendar:
  // see metrics::time_offset.
  virtual void set_time(log_time /*now*/) {}
  // The last time that the machine was told, if its snapshots keep it. The log continues from there
  // when it has no time of its own, as after a restore.
  virtual log_time time_of_state() const { return {}; }
  // When the machine next wants to be told the time, though nobody may send a command until then;
  // 0: never. No linearizable query that comes later is answered before set_time was called.
  virtual log_time due() const { return {}; }
  // What time it is for the next queries, about. It differs from node to node: use it only to say
  // how long something will take.
  virtual void set_clock(log_time /*now*/) {}

  // -- for a machine with commands that only the leader may run -----------------------------------

  struct moment {
    log_time time;                        // as for set_time
    std::chrono::milliseconds offset{0};  // metrics::time_offset
  };
  // Decides what is logged for writes with write_options::evaluate, such as scripts: it may use a
  // clock or randomness, or take long. Adds one replacement for each command, mostly its effects,
  // and must not change the state. Other writes may be among the commands; add those as they are.
  //
  // The replacements are applied to the state that this call sees, after set_time(now.time), or
  // from some point on not at all. After an exception the writes are answered with `invalid`.
  virtual void evaluate(moment /*now*/, frames_view commands, frames& replacements) {
    replacements.add_all(commands);
  }

  // -- for a machine whose commands have types ----------------------------------------------------

  // See command_format.h. The node asks once, at its start. Null: any bytes may enter the log.
  virtual std::shared_ptr<const command_format> format() const { return nullptr; }

  // -- for a machine whose commands may contain several operations -------------------------------

  struct operations {
    uint64_t writes = 0, reads = 0;  // in all commands so far; only their growth counts
    uint64_t keys = 0;               // in the state now
  };
  // For monitors; called for each batch. Without it, each command counts as one write.
  virtual std::optional<operations> operation_counts() const { return std::nullopt; }

  // -- for a machine that keeps commands from another one inside it -------------------------------

  // Whether this command, which it has applied, was passed on. Subscribers get only those that
  // were. Neither function may throw.
  virtual bool took_effect(log_index /*at*/, std::string_view /*command*/) const { return true; }
  // For subscribers, earlier entries count as purged.
  virtual log_index effects_known_from() const { return {}; }

  // -- for a machine whose state outlives the process ---------------------------------------------

  // The last log entry that the state on the machine's own disk includes. The node asks once, at
  // its start. It does not apply commands up to there again, and loads no snapshot that ends there
  // or before.
  //
  // After a crash the state may be an earlier one, if it is complete. It must not be later than the
  // log, as it could be after a power cut when the log is not synced. It must belong to this node's
  // log and no other, so a machine keeps `log_storage::incarnation` with its state. 0, as of a
  // machine in memory: everything is applied.
  virtual log_index applied() const { return {}; }
  // For a machine that wraps another one, and needs the log again for itself: what the inner one
  // has applied. The node refuses a log that ends before it.
  virtual log_index applied_inside() const { return applied(); }
  // The next entries, up to `last`, hold no commands. The machine only counts them as applied.
  virtual void skip(log_index /*last*/) {}
  // Whether calls wait for a disk, so that the state_machine actor needs a thread of its own.
  virtual bool blocks() const { return false; }
};

}  // namespace troupe
