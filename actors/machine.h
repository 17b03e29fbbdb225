// The interface of a replicated state machine, which a program implements.
//
// Implement `machine` and hand it to a node; the state_machine actor hosts it. Every node applies
// the same commands in the same order, so `apply` must be deterministic: no clock, no randomness,
// no address-dependent iteration order in results.
//
// machine_features.h has what only some machines need: versions, time, members, a disk of their
// own.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "../proto/file_place.h"
#include "../proto/state_digest.h"
#include "machine_features.h"

namespace troupe {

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
class machine : public machine_features {
 public:
  // -- required -----------------------------------------------------------------------------------

  // Applies consecutive committed commands, in order. `first` is the log index of the first one.
  // Must add exactly one result for each command. A command is bytes that some client sent: answer
  // a command that makes no sense with a result that says so, never with an exception.
  virtual void apply(log_index first, frames_view commands, frames& results) = 0;

  // Answers one question about the state as of the last `apply`, with a single result. Must not
  // change the state.
  virtual void query(std::string_view question, frames& results) = 0;

  // -- for a log that stays short, and replicas that are compared ---------------------------------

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

  // The digest of the state as of the last `apply`, under the rules of begin_snapshot: the two
  // have one source at a time between them. It must be equal on all replicas that are right,
  // however they store their state. Null, the default: this replica takes no part in the
  // comparison.
  virtual std::unique_ptr<digest_source> begin_digest() { return nullptr; }
};

}  // namespace troupe
