// When a node makes a snapshot, and how much of the log it then keeps (thesis 5.1).
//
// Pure functions of numbers. The state machine asks whether a snapshot is due, the server what to
// purge.
#pragma once

#include <optional>
#include <span>

#include "../../proto/ids.h"

namespace troupe::core {

// The policy. All of it may change while the node runs.
struct compaction {
  // A snapshot is due when the log has grown by this many entries, or this many bytes, since the
  // last one. 0 switches a reason off; with both 0 the node makes no snapshot by itself.
  uint64_t snapshot_after_entries = 1'000'000;
  byte_count snapshot_after_bytes = MiB(256);
  // This many entries before a snapshot stay in the log, for followers that are a little behind.
  uint64_t keep_entries = 10'000;
  // The rate at which a snapshot is written, in bytes a second; 0: as fast as the disk.
  byte_count snapshot_rate = MiB(64);
  // The rate at which a snapshot is sent to each follower, in bytes a second; 0: as fast as the
  // path.
  byte_count send_rate = MiB(32);
  // The zstd level for snapshots that are sent, 1 to 19; 0: no compression.
  uint32_t compression = 0;
  // The entries that stay in the log have no more bytes than about this, however many they are.
  byte_count keep_bytes = MiB(64);
  // A node that makes snapshots by itself also makes one when a replay would take this long; 0: not
  // for this reason.
  duration snapshot_after_replay = std::chrono::seconds(10);
  // Erased and overwritten data leaves the node's files within this time; 0: only on an order. A
  // node that makes no snapshots by itself also waits for an order.
  duration erase_within = std::chrono::hours(24);

  bool operator==(const compaction&) const = default;
};

// How much the log has grown since the last snapshot. `size`: bytes of that snapshot, 0 for none.
// `room`: what the disk can still take.
struct growth {
  uint64_t entries = 0;
  byte_count bytes;
  byte_count size;
  byte_count room = no_bound;
  duration replay{};  // the time that the machine took for these entries
};

// Whether a node takes snapshots without an order.
bool is_automatic(const compaction& policy);

// A snapshot costs its size, so none is due for less log than that, whatever the policy says. But
// the log may not take the room that the next snapshot needs: where it would, one is due earlier.
// So it is when a replay would take long, and longer than the snapshot.
bool snapshot_is_due(const compaction& policy, const growth& since);

// The last entry that may be purged, now that there is a snapshot up to `snapshot`. `before`: the
// end of the snapshot before it, 0 for none. `since`: how much the log grew in between. `needed`:
// the ends of the logs of the followers that answer. The log keeps what they lack, but only back to
// `before` or by the size of a snapshot, whichever is further, and no more than a part of the
// disk's room. A follower that is further behind gets the snapshot.
log_index purge_point(const compaction& policy, log_index snapshot, log_index before,
                      const growth& since, std::span<const log_index> needed);

}  // namespace troupe::core
