// The snapshots of a node: a directory with the newest one and the one that is being made.
//
//   <dir>/<index>-<term>-<node>.snapshot   named by its last entry
//   <dir>/<name>.part                      is being built or fetched; it does not count yet
//   <dir>/<name>.damaged                   a corrupt one, quarantined until there is another: its
//                                          header may still be readable
//   <dir>/<set>-<number>.link              a file of the machine that is a part of one (links.h)
//   <dir>/beginning                        a copy of the newest header, in case that snapshot is
//                                          corrupt or gone
//   <dir>/DIVERGED                         why the node's state is wrong, until there is a snapshot
//   <dir>/erasure                          an erasure_note
//   <dir>/recorder                         the machine's results and its work in progress
//
// A snapshot gets its name when all of it is durable, so a crash at any point leaves the old one or
// the new one. After that, older ones lose their names at once and their bytes a piece at a time.
// Readers that have an old one open can still read it to the end.
//
// One thread at a time.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <absl/functional/function_ref.h>
#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "../env/env.h"
#include "../env/retired_files.h"
#include "erasure_note.h"
#include "snapshot_file.h"

namespace troupe::storage {

inline std::string snapshots_of(const std::string& data_dir) { return data_dir + "/snapshots"; }

// The end of the newest snapshot in `dir`, corrupt or not, by its name alone; empty when there is
// none.
absl::StatusOr<log_id> newest_by_name(env& files, const std::string& dir);

struct stored_snapshot {
  snapshot_meta meta;
  std::string path;
  snapshot_name name;
};

// A snapshot that was found to be corrupt and was quarantined, or that is gone.
struct damaged_snapshot {
  std::string why;                    // with path and offset if they are known
  std::optional<snapshot_meta> meta;  // if its header or `beginning` is readable
};

// Stores the bytes of a snapshot that is being fetched from another node.
class snapshot_part {
 public:
  explicit snapshot_part(std::unique_ptr<file> to) : file_(std::move(to)) {}

  absl::Status add(std::string_view bytes);
  uint64_t size() const { return size_; }
  // Durable when it returns, except for the file's name.
  absl::Status finish() { return file_->sync(); }

 private:
  const std::unique_ptr<file> file_;
  uint64_t size_ = 0;
  uint64_t synced_ = 0;
};

class snapshot_store {
 public:
  // Creates a missing directory; removes unfinished snapshots and those older than the newest.
  // Reads only headers, and quarantines a snapshot with a corrupt one. kUnimplemented when a newer
  // Troupe wrote a snapshot, kFailedPrecondition when one is from another cluster; nothing is
  // changed then. `files` must outlive the store.
  static absl::StatusOr<std::unique_ptr<snapshot_store>> open(env& files, const std::string& dir);

  const std::optional<stored_snapshot>& newest() const { return newest_; }
  std::optional<snapshot_meta> newest_meta() const {
    return newest_ ? std::optional(newest_->meta) : std::nullopt;
  }
  absl::StatusOr<std::unique_ptr<snapshot_reader>> read();

  // Quarantines the newest snapshot because it is corrupt. From then on there is none, even after
  // an error. Durable when it returns.
  absl::Status set_aside(const std::string& why);
  // The same after a reader of it has returned `loss`, a kDataLoss. A snapshot that was only
  // unreadable keeps its name, so that open() tries it again.
  absl::Status stop_using_newest(const absl::Status& loss);
  // The corrupt or missing snapshot, until another one is kept.
  const std::optional<damaged_snapshot>& damaged() const { return damaged_; }

  // The node's state differs from the majority's, and so may its snapshot, which is quarantined.
  // Durable when it returns.
  absl::Status mark_diverged(const std::string& why);
  // That reason, until another snapshot is kept; otherwise empty.
  const std::string& diverged() const { return diverged_; }

  // Begins a new snapshot, which does not count before keep(). Drops an unfinished one.
  // `likely_size`: see snapshot_writer::reserve.
  absl::StatusOr<std::unique_ptr<snapshot_writer>> begin(const snapshot_meta& meta,
                                                         byte_count likely_size = {});
  // The same for a snapshot that is being fetched from another node.
  absl::StatusOr<std::unique_ptr<snapshot_part>> receive(const snapshot_name& name);
  // Checks a snapshot that was received completely. kDataLoss when it is not the one that `name`
  // says.
  absl::StatusOr<snapshot_meta> verify(const snapshot_name& name) const;
  // Makes the finished snapshot the newest. Durable when it returns.
  absl::Status keep();
  // Drops the unfinished snapshot.
  absl::Status give_up();

  // The last saved note; an empty one if that is missing or corrupt.
  erasure_note erasure() const;
  // Needs no sync: after a crash, erasure() may be an earlier note.
  absl::Status save_erasure(const erasure_note& note);

  // As env::map, for actors/protocol/recorder.
  absl::StatusOr<std::shared_ptr<void>> map_recorder(size_t size) {
    return files_.map(dir_ + "/recorder", size);
  }

  // The removed files that still take space. The caller frees them in pieces; closing the store
  // frees the rest.
  retired_files& removed() { return removed_; }

 private:
  snapshot_store(env& files, std::string dir) : files_(files), dir_(std::move(dir)) {}

  std::string path_of(const log_id& last) const;
  std::string part_of(const log_id& last) const;
  absl::Status begin_at(const log_id& last);
  absl::Status read_beginning();
  absl::Status read_diverged();
  absl::Status write_diverged();
  absl::Status write_beginning(const snapshot_meta& meta);
  void copy_header();
  absl::Status look_at(const std::string& path);
  absl::Status quarantine_if_corrupt(const std::string& path, const absl::Status& loss);
  absl::Status tidy_up();
  void retire_links(const std::vector<std::string>& names, absl::FunctionRef<bool(link_set)> unused,
                    const std::weak_ptr<const void>& readers = {});

  env& files_;
  const std::string dir_;
  std::optional<stored_snapshot> newest_;
  std::optional<damaged_snapshot> damaged_;
  std::optional<snapshot_meta> beginning_;
  std::string diverged_;
  std::optional<log_id> begun_;
  link_set newest_links_ = link_set::none;
  link_set begun_links_ = link_set::none;                // no link has a greater set
  std::map<log_id, std::weak_ptr<const void>> readers_;  // of the snapshots that have a name
  retired_files removed_;
};

}  // namespace troupe::storage
