// The saved vote of a node: one file with two slots, each in its own disk block.
//
// A save writes and syncs slot 0, and then slot 1. A torn write therefore leaves one intact slot,
// and a completed save is in both. Opening repairs a corrupt or unreadable slot from the other.
// When both are corrupt the vote is lost. That is an error and never "no vote": a node that forgets
// its vote can vote twice.
//
// After the slots, the file notes how far the log was durable. The last mark in the log says the
// same, but it is in the sector of the last batch, and one bad sector takes both.
//
// One thread. After an error of a writing function the object must not be used.
#pragma once

#include <memory>
#include <string>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "proto/ids.h"
#include "storage/env/env.h"
#include "storage/identity.h"

namespace troupe::storage {

inline constexpr char vote_file_name[] = "vote";

// What the vote file says about the log. It may be older than the log.
struct log_note {
  log_id end;          // the log was durable up to here; empty: not known
  uint64_t first = 0;  // the checksum of the batch that began the log; 0: not known

  bool operator==(const log_note&) const = default;
};

// The last note of a node in `dir`. Changes nothing.
absl::StatusOr<log_note> read_log_note(env& files, const std::string& dir, const identity& owner);

class vote_file {
 public:
  // Makes the file in `dir`, with the default vote. The content is durable when this returns; the
  // caller syncs the directory.
  static absl::StatusOr<std::unique_ptr<vote_file>> create(env& files, const std::string& dir,
                                                           const identity& owner);
  // The vote is durable when this returns. kDataLoss when the file is missing, corrupt or from
  // another directory; kUnimplemented when a newer Troupe wrote it.
  static absl::StatusOr<std::unique_ptr<vote_file>> open(env& files, const std::string& dir,
                                                         const identity& owner);

  const vote& saved() const { return saved_; }
  // log_storage::joined(), saved with the vote.
  bool joined() const { return joined_; }
  // What was wrong with the copy that opening replaced; empty: nothing.
  const std::string& repaired() const { return repaired_; }
  // Reads both slots again and repairs a corrupt one. Durable when it returns.
  absl::Status scrub();
  // Durable when it returns. A crash before that leaves either the previous vote or this one.
  absl::Status save(const vote& v, bool joined);

  const log_note& last_note() const { return note_; }
  // Not synced: after a crash, an older note may be there.
  absl::Status note(const log_note& log);
  // Clears the note before the log gets shorter. Durable when it returns.
  absl::Status forget_note();

  // As in log_storage.
  absl::Status note_committed(log_index last);
  log_index committed() const { return committed_; }
  absl::Status save_lease(duration lease);
  duration saved_lease() const { return lease_; }

 private:
  vote_file(std::unique_ptr<file> file, const identity& owner);

  absl::Status write_slot(int slot);
  absl::Status write(uint64_t offset, std::string_view bytes);

  const std::unique_ptr<file> file_;
  const identity owner_;
  vote saved_;
  bool joined_ = false;
  std::string repaired_;
  uint64_t sequence_ = 0;  // of saved_; each save increments it
  log_note note_;
  log_index committed_;
  duration lease_{0};
};

}  // namespace troupe::storage
