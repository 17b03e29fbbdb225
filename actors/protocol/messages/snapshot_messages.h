// The messages about snapshots between the actors of a node; part of messages.h.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include <absl/status/status.h>
#include <caf/actor_control_block.hpp>

#include "../../../proto/file_place.h"
#include "../../../proto/ids.h"
#include "../../../storage/snapshots/erasure_note.h"
#include "../../../storage/snapshots/snapshot_file.h"
#include "../../core/compaction.h"

namespace troupe {

// -- to snapshot_sink ----------------------------------------------------------------------------

// The state_machine begins to write a snapshot of this node. The next snapshot that begins, or that
// is received, ends this one. The answer is done, or `busy` while another node's snapshot is
// received.
struct begin_snapshot {
  storage::snapshot_meta meta;
  core::growth since = {};   // of the log, since the snapshot before
  bool may_replace = false;  // the newest snapshot, if that ends at the same entry
};
// The next piece of the state. The answer comes when the piece is written.
struct add_to_snapshot {
  std::string state;  // empty: the snapshot is complete; answered when it is durable and the newest
  std::optional<file_place> place =
      std::nullopt;  // of the same bytes, in a file that may be linked
};
struct added_to_snapshot {
  bool linked = false;  // so the piece was not written
};
// A piece of another node's snapshot, from the server or a fetcher. The server takes it from the
// handle, and installs the whole snapshot before it answers.
struct stage {
  uint64_t cluster = 0;  // that the snapshot must be of
  snapshot_name snapshot;
  uint64_t offset = 0;
  std::string bytes;
  uint64_t length = 0;  // as in core::snapshot_request
  // The founding that the snapshot must be of; 0 if it is not known. The server refuses another
  // than its own, and names its own to the sink.
  core::founding_id founding = {};
};
struct staged {
  uint64_t wanted = 0;                          // the sink lacks the bytes from this offset on
  std::optional<storage::snapshot_meta> whole;  // the sink has all bytes, and verified them
};
// Opens the newest snapshot for reading. The reader stays valid when a newer one replaces it. The
// answer is not_allowed when there is none.
struct open_snapshot {};
struct opened_snapshot {
  std::shared_ptr<storage::snapshot_reader> from;
};
// This snapshot is corrupt or unreadable. If it is the newest, the sink stops using it.
struct quarantine {
  log_id snapshot;
  absl::Status loss;  // as its reader returned it
};
// The sink saves the note when no file of an older snapshot is left. Then `done` answers.
struct note_erasure {
  storage::erasure_note note;
};
// From now on the sink tells `server` which snapshots it kept, and `machine` which were corrupt.
struct watch_snapshots {
  caf::strong_actor_ptr server;
  caf::strong_actor_ptr machine;
};

// -- from snapshot_sink --------------------------------------------------------------------------

// A snapshot of this node's own machine is durable. `before` is where the previous one ended. The
// server passes it on to its leader, which answers how far the followers let the log be purged.
struct snapshot_kept {
  log_index last;
  log_index before;
  core::growth since;  // of the log, in between
};
// A corrupt snapshot was quarantined, or one was found at the start. Empty when its end is unknown.
struct snapshot_quarantined {
  log_id snapshot;
};

// -- to state_machine ----------------------------------------------------------------------------

// Asks for a snapshot now. The answer comes when it is durable.
struct make_snapshot {};
struct made_snapshot {
  log_index last;
};
// Asks the machine to remove erased data from its own files, and then for a snapshot, which so has
// none either. Neither is needed if the state has not changed after the entry `clean_up_to`.
struct make_clean_snapshot {
  log_index clean_up_to;
  // The snapshot begins this long after the last change, so that subscribers can read that first.
  duration delay{0};
};
struct made_clean_snapshot {
  log_index last;         // of the newest snapshot
  log_index clean_up_to;  // the files of machine and snapshot have nothing that was erased by then
};
// The newest snapshot is ahead of the machine, which loads that snapshot in place of its state.
struct load_snapshot {};
// Asks whether the machine has its state. The last sender is told of each change, too.
struct watch_machine {};
struct machine_state {
  enum class cause : uint8_t {
    lost,         // neither this node's snapshot nor its log has the state any more
    unsupported,  // the program lacks the machine version
    diverged,
    hung,  // in a request; the server shows this in the machine's place
  };
  bool missing = false;  // it has no state that it can use
  std::string why;
  cause because = cause::lost;
  log_index reached = {};  // only a snapshot beyond this entry can replace the state
};
// Internal to state_machine: continue the snapshot that is being made, or check whether one is due.
struct snapshot_more {};

// -- to and from the actors that move snapshots --------------------------------------------------

// Asks a snapshot_fetcher to fetch a snapshot from any member.
struct fetch_snapshot {};
struct fetched_snapshot {
  std::optional<storage::snapshot_meta> meta;  // none: no member that answered has a snapshot
};
// A streamer has sent its follower a snapshot that ends here.
struct streamed {
  log_id last;
};

}  // namespace troupe
