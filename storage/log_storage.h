// The storage of a node's vote and log.
//
// The log_store actor owns one of these and is its only caller, one call at a time, so no
// implementation needs a lock. Calls may block. Vote and log writes form one serial order: nothing
// may be reordered across calls, and no crash point may leave a hole in the log (openraft's
// io_ordering rules).
//
// Errors are sticky: after a failed write every later write must fail too, because an fsync that
// succeeds after a failed one proves nothing. The actor then stops its node.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "../proto/batch.h"
#include "../proto/ids.h"

namespace troupe::storage {

// Entries that this node acknowledged and no longer has: corruption took the end of its log.
struct lost_entries {
  log_id last;        // the log ended here; other nodes may rely on it
  std::string where;  // what was corrupt, with file and offset, in one line
  // The checksum of the batch that began the log; 0 when it is not known.
  uint64_t first = 0;

  bool operator==(const lost_entries&) const = default;
};

// Names a batch by its last entry: by its index and the batch's checksum or, when the checksum is
// not known (0), by its log id. Either identifies the same bytes in all logs of a cluster.
struct batch_name {
  log_id last;  // without its leader when the checksum is known
  uint64_t checksum = 0;

  // The name of the batch that `b` continues.
  static batch_name before(const batch& b) {
    return {{{}, b.first_index() - 1}, b.previous_checksum()};
  }
  bool names(const log_tail& found) const {
    return checksum == 0 ? found.last == last
                         : found.checksum == checksum && found.last.index == last.index;
  }
  bool operator==(const batch_name&) const = default;
};

// A stretch of the log that a node lacks: the batches that end after `after`, up to `end`.
struct missing_batches {
  log_index after;
  batch_name end;

  bool operator==(const missing_batches&) const = default;
};

// The newest of `batches` that end after `after` and fit into `most` bytes, but at least one.
// `batches` are consecutive and in order.
std::vector<batch_ptr> newest_of(std::vector<batch_ptr> batches, log_index after, byte_count most);

class log_storage {
 public:
  virtual ~log_storage() = default;

  // -- the state, also right after opening ------------------------------------------------------

  // A random number that was drawn when this storage was set up; 0 when it has none, as in memory.
  // A node that returns with another number has lost everything that it promised.
  virtual uint64_t incarnation() const = 0;
  // The last saved vote; the default vote when none was ever saved.
  virtual vote saved_vote() const = 0;
  // True when another node began this log: a vote was saved before there was any entry. A node that
  // bootstraps a cluster writes the first entry before it votes.
  virtual bool joined() const = 0;
  // The last entry (flushed or not). Equal to purged() when the log is empty.
  virtual log_tail tail() const = 0;
  // The last entry that was removed from the front; zero when none was.
  virtual log_tail purged() const = 0;
  // The checksum of the batch that began this log, even if that batch was purged; 0 when it is not
  // known.
  virtual uint64_t first() const { return 0; }
  // Sets first() where it is not known yet: the snapshot before this log names that checksum. It is
  // durable after the next sync.
  virtual void came_behind(uint64_t /*first*/) {}
  // The leader runs of the entries after purged(), in order: one for each change of leader.
  virtual std::vector<leader_run> runs() const = 0;

  // The entries that corruption took; nothing when none are missing, and always nothing in a
  // storage that never cuts a corrupt log. Until the log durably reaches `last` again, the node
  // keeps what it promised: it votes for no log that ends earlier, and starts no election.
  virtual std::optional<lost_entries> lost() const { return std::nullopt; }

  // Repairs the log from what is left of the missing entries and from what keep_aside() stored.
  // Each call appends the next piece, durable when it returns, until lost() is empty. If batches
  // are in neither place, appends nothing and returns the newest such stretch, to be requested from
  // other nodes. Does nothing when no entries are missing, when the disk is full, or when it cannot
  // tell what to request. The repaired log has the old bytes, so no promise is affected.
  virtual absl::StatusOr<std::optional<missing_batches>> restore() { return std::nullopt; }
  // Stores consecutive batches that restore() asked for, durably but outside of the log. Drops them
  // when the disk has no space.
  virtual absl::Status keep_aside(std::span<const batch_ptr>) { return absl::OkStatus(); }

  // -- writes -----------------------------------------------------------------------------------

  // Durable when it returns, together with everything that was appended before.
  virtual absl::Status save_vote(const vote& v) = 0;
  // Adds batches at the end: the first index must be tail().last.index + 1 and previous_checksum()
  // must be tail().checksum, likewise from batch to batch; kFailedPrecondition otherwise, with
  // nothing changed. Readable when it returns, durable after the next sync().
  virtual absl::Status append(std::span<const batch_ptr> batches) = 0;
  // Makes everything durable that was appended or truncated before. Cheap when nothing is dirty.
  virtual absl::Status sync() = 0;
  // Removes all entries after `last` from the end, never leaving a hole. `last` must be the end of
  // a batch or purged().last; kInvalidArgument otherwise. Durable after the next sync().
  virtual absl::Status truncate_after(log_index last) = 0;
  // Forgets all entries up to `last`, rounded down to the end of a batch. Needs no sync: after a
  // restart, purged() may be an earlier entry.
  virtual absl::Status purge(log_index last) = 0;
  // How far a purge up to `last` gets if it frees no more than about `most` bytes; always beyond
  // purged() if `last` is. A storage that cannot tell returns `last`.
  virtual log_index purge_within(byte_count /*most*/, log_index last) const { return last; }
  // Removes the bytes of entries that the log no longer has from all files. The caller repeats the
  // call, with others in between, until it returns true or an error; no call may take long. True:
  // the files have no entry that had left the log before the first of these calls.
  // kResourceExhausted, when the disk has no space for it, is not sticky.
  virtual absl::StatusOr<bool> remove_purged() { return true; }
  // Forgets the whole log and starts it again after `to`, the end of the snapshot that replaced it.
  // Durable when it returns; a crash before that leaves either the old log or the empty new one.
  virtual absl::Status reset(const log_tail& to) = 0;

  // -- the commit index -------------------------------------------------------------------------

  // The entries up to `last` are committed, and durable here. A node that restarts applies them
  // without waiting for a leader. Needs no sync: after a crash, committed() may be an earlier note.
  virtual absl::Status note_committed(log_index /*last*/) { return absl::OkStatus(); }
  // The last note; 0 in a storage that keeps none. After corruption it may be beyond the tail.
  virtual log_index committed() const { return {}; }

  // -- the lease --------------------------------------------------------------------------------

  // The longest lease that this node may have promised to a leader. A node that restarts with
  // shorter timeouts still waits that long before it votes. Durable when it returns.
  virtual absl::Status save_lease(duration /*lease*/) { return absl::OkStatus(); }
  // The last saved lease; 0 in a storage that keeps none.
  virtual duration saved_lease() const { return {}; }

  // -- data that must not be used again ---------------------------------------------------------

  // The node has learnt that this data is a copy, is out of date, or belongs to a cluster that was
  // founded by mistake. `why` is one line for the operator. Durable when it returns. A storage that
  // does not keep it lets its node start again, until the node learns the same once more.
  virtual absl::Status refuse(std::string_view /*why*/) { return absl::OkStatus(); }
  // kFailedPrecondition with that line, if refuse() was called before this storage was opened. No
  // node starts with it; offline tools still read it.
  virtual absl::Status refusal() const { return absl::OkStatus(); }

  // -- scrubbing --------------------------------------------------------------------------------

  // Checks the next `most` bytes on the disk, at least one batch, and repairs what it has another
  // copy of. True at the end of a pass; the next call starts over. kDataLoss, with file and offset,
  // when something is corrupt; like a failed write, this error is final.
  virtual absl::StatusOr<bool> scrub(byte_count) { return true; }

  // -- disk space -------------------------------------------------------------------------------

  // False when the disk is full. Writes that are under way still fit into the storage's reserve, a
  // segment of 64 MiB in `durable_storage`. A write that exceeds it fails, and so do all later
  // ones. Votes and purges need no space. Always true without a disk.
  virtual bool has_room() const = 0;
  // Tries to allocate the reserve again if it is missing. OK when the disk is still full; an error
  // of the file system is sticky.
  virtual absl::Status make_room() = 0;
  // While the disk is full and no command is under way: gives back most of the space that the log
  // has allocated, until there is room again. A snapshot may fit into it, after which the log can
  // be purged.
  virtual absl::Status lend_room() { return absl::OkStatus(); }
  // While the disk is full: how many bytes of batches may still go into the reserve. Enough is left
  // then for the few entries that keep a cluster alive.
  virtual byte_count reserve_left() const { return {}; }
  // How much more the disk can take, beside the reserve; no_bound when that is unknown.
  virtual byte_count free_space() const { return no_bound; }

  // -- reads ------------------------------------------------------------------------------------

  // Whole, verified batches in order, starting with the one that contains `from`: at least one,
  // then as many more as fit into `most` bytes. kOutOfRange when `from` is purged or beyond the
  // tail; kDataLoss, with file and offset, when the bytes are corrupt.
  virtual absl::StatusOr<std::vector<batch_ptr>> read(log_index from, byte_count most) = 0;
  // Finds what another node misses: the newest batches of `wanted`, in order, as many as fit into
  // `most` bytes, but at least the last one. Empty when this node does not have the last one. Also
  // searches what is left of entries that corruption took here. Errors as of read().
  virtual absl::StatusOr<std::vector<batch_ptr>> find(const missing_batches& wanted,
                                                      byte_count most);
  // The batches with memberships in the entries from `from` on, in order. Reads the log, unless the
  // storage remembers them. `from` is beyond purged(). Errors as of read().
  virtual absl::StatusOr<std::vector<batch_ptr>> memberships(log_index from);
};

}  // namespace troupe::storage
