// The log of a node as a sequence of segment files in one directory.
//
// Invariants at every crash point: the segments' numbers are consecutive; each segment continues
// the one before it; every segment but the newest is durable as a whole. So segments are made
// durable before they are used, sealed before the next is made, and removed only from the ends, one
// at a time.
//
// In memory: 24 bytes for each 64 KiB of the log, the leader runs, and the newest batches up to a
// bound. One thread. After an error of a writing function only reading is allowed; durable_storage
// ensures that.
#pragma once

#include <deque>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "proto/batch.h"
#include "proto/recent_batches.h"
#include "storage/durable/segment.h"
#include "storage/durable/spare_segments.h"
#include "storage/env/env.h"
#include "storage/identity.h"
#include "storage/leader_runs.h"

namespace troupe::storage {

struct log_options {
  segment_options segments;
  // Bound on the newest batches that are kept in memory.
  byte_count cache = MiB(2);
  // The log counts the disk as full before it takes these last bytes, which a machine needs.
  byte_count left_free{0};
  // Whether the log allocates its next segment ahead. If not, the env holds a reserve for many
  // logs.
  bool reserve = true;
};

class segmented_log {
 public:
  // Starts an empty log in `dir`, which exists and has no segment. Durable when it returns. `files`
  // must outlive the log.
  static absl::StatusOr<std::unique_ptr<segmented_log>> create(env& files, const std::string& dir,
                                                               const identity& owner,
                                                               const log_options& options);
  // Opens a log that was durable at least up to `noted`. log_recovery.h says what is repaired,
  // and which errors there are.
  static absl::StatusOr<std::unique_ptr<segmented_log>> open(env& files, const std::string& dir,
                                                             const identity& owner,
                                                             const log_options& options,
                                                             const noted_end& noted);

  const log_tail& tail() const { return tail_; }
  // After opening, this is the start of the oldest segment: a purge that ended inside that segment
  // is forgotten.
  const log_tail& purged() const { return purged_; }
  std::vector<leader_run> runs() const { return runs_.all(); }
  // The batches with memberships in the entries from `from` on, in order.
  std::vector<batch_ptr> memberships(log_index from) const;
  // The checksum of the batch that began the log; 0 when there is none or it was purged before
  // opening.
  uint64_t began_with() const { return began_with_; }
  // Whether the log may be truncated to `last`: it is purged().last or the end of a batch after it.
  absl::StatusOr<bool> may_end_at(log_index last);

  // Precondition: check_follows(tail(), batches).
  absl::Status append(std::span<const batch_ptr> batches);
  absl::Status sync();
  // Durable when it returns; after a crash meanwhile the log may end anywhere between.
  // Precondition: may_end_at(last).
  absl::Status truncate_after(log_index last);
  // Removes only whole segments.
  absl::Status purge(log_index last);
  // As in log_storage; at least one segment.
  log_index purge_within(byte_count most, log_index last) const;
  enum class removal : uint8_t { done, under_way, lacks_space };
  // As log_storage::remove_purged. Replaces the oldest segment with a copy of what is not purged.
  absl::StatusOr<removal> remove_purged();
  // As log_storage::reset.
  absl::Status reset(const log_tail& to);
  // As in log_storage. With a reserve, true while the space for the next segment is allocated.
  bool has_room() const { return options_.reserve ? reserved_ : files_.has_room(); }
  absl::Status make_room();
  // What the log may still take of the disk.
  uint64_t free_space() const;
  absl::Status lend_room();
  uint64_t reserve_left() const;
  // As log_storage::read.
  absl::StatusOr<std::vector<batch_ptr>> read(log_index from, byte_count most);
  // As log_storage::scrub, but only for the log. After a batch that is larger than `most`, the next
  // calls check nothing until they have made up for it.
  absl::StatusOr<bool> scrub(byte_count most);

 private:
  segmented_log(env& files, std::string dir, const identity& owner, const log_options& options);

  void remember(const batch_ptr& b);
  segment& segment_of(log_index index);
  absl::Status roll();
  absl::StatusOr<std::unique_ptr<segment>> make_segment(const segment_header& header);
  absl::Status add_segment(const log_tail& previous, bool starts_log);
  absl::Status remove_purged_segments(bool may_reuse);
  absl::Status copy_to_trimmed();
  absl::Status sync_removals();
  // Makes the previous removal durable, then removes another file.
  absl::Status remove_in_order(const std::string& path, bool may_reuse = false);

  segment& oldest() { return *segments_.front(); }
  segment& newest() { return *segments_.back(); }
  std::string trimmed_path() const { return dir_ + "/" + std::string(trimmed_name); }

  env& files_;
  const std::string dir_;
  const identity owner_;
  const log_options options_;
  std::deque<std::unique_ptr<segment>> segments_;  // oldest first, never empty
  std::unique_ptr<segment> trimmed_;  // is being copied from the oldest, which is sealed
  spare_segments spares_{files_, dir_, options_.segments.size.value};
  leader_runs runs_;
  std::deque<batch_ptr> memberships_;
  recent_batches recent_;
  log_tail tail_;
  log_tail purged_;
  uint64_t began_with_ = 0;
  log_index scrub_from_;          // the first entry to check next; 0: the oldest
  byte_count scrubbed_ahead_;     // more than scrub() was asked for
  bool reserved_ = false;         // the file `reserve` exists, with the space of a segment
  uint64_t lent_ = 0;             // bytes of the newest segment's space
  bool removal_pending_ = false;  // a file was removed and the directory has not been synced since
};

}  // namespace troupe::storage
