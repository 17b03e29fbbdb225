// The durable engine: a vote file and a segmented log in one data directory.
//
//   <dir>/identity              whose directory this is
//   <dir>/vote                  the saved vote
//   <dir>/promise               while entries are missing: how far the log went before corruption
//   <dir>/REFUSED               if no node may start with the directory again: why
//   <dir>/log/<number>.segment  the log
//
// FORMAT.md describes every byte, and what happens at every crash point.
#pragma once

#include <memory>
#include <string>

#include <absl/status/statusor.h>

#include "storage/durable/salvage.h"
#include "storage/durable/segmented_log.h"
#include "storage/durable/vote_file.h"
#include "storage/env/env.h"
#include "storage/identity.h"
#include "storage/log_storage.h"

namespace troupe::storage {

struct durable_options {
  // Created when it is missing.
  std::string dir;
  // The owner of the data; the directory must be empty or belong to this node.
  node_id node;
  // A random number for a new directory; an existing one keeps its own.
  uint64_t incarnation = 0;
  log_options log;
  // Whether a corrupt log is cut where the corruption begins (log_repair.h). lost() then names the
  // missing entries until the log is repaired. Otherwise a corrupt log is refused.
  bool cut_damage = false;
  // Whether the env makes the vote file's note of the log's end durable before an entry is
  // acknowledged. The note then says how far the log went even if that end is unreadable.
  bool is_note_durable = false;
};

class durable_storage final : public log_storage {
 public:
  // Opens a data directory and repairs what a crash left (log_recovery.h), or sets up a new one.
  // Everything that the result reports is durable. `files` must outlive the result, which keeps the
  // directory locked.
  //
  // kFailedPrecondition when the directory is in use or another node's; kDataLoss when something
  // that was durable is corrupt or missing; kUnimplemented when a newer Troupe wrote it; otherwise
  // the file system's error. The error is one line that names the path. Nothing that was durable
  // has changed.
  static absl::StatusOr<std::unique_ptr<durable_storage>> open(env& files,
                                                               const durable_options& options);

  const identity& owner() const { return owner_; }
  // What opening found corrupt and repaired from a copy, with file and offset; empty: nothing.
  const std::string& repaired() const { return vote_->repaired(); }

  uint64_t incarnation() const override { return owner_.incarnation; }
  vote saved_vote() const override { return vote_->saved(); }
  bool joined() const override { return vote_->joined(); }
  std::optional<lost_entries> lost() const override { return lost_; }
  absl::StatusOr<std::optional<missing_batches>> restore() override;
  absl::Status keep_aside(std::span<const batch_ptr> batches) override;
  log_tail tail() const override { return log_->tail(); }
  log_tail purged() const override { return log_->purged(); }
  uint64_t first() const override { return first_; }
  void came_behind(uint64_t first) override { first_ = first_ != 0 ? first_ : first; }
  std::vector<leader_run> runs() const override { return log_->runs(); }

  absl::Status save_vote(const vote& v) override;
  absl::Status append(std::span<const batch_ptr> batches) override;
  absl::Status sync() override;
  absl::Status truncate_after(log_index last) override;
  absl::Status purge(log_index last) override;
  log_index purge_within(byte_count most, log_index last) const override {
    return log_->purge_within(most, last);
  }
  // Files that are quarantined stay until lost() is empty.
  absl::StatusOr<bool> remove_purged() override;
  absl::Status reset(const log_tail& to) override;

  absl::Status note_committed(log_index last) override;
  log_index committed() const override { return vote_->committed(); }
  absl::Status save_lease(duration lease) override;
  duration saved_lease() const override { return vote_->saved_lease(); }

  absl::Status refuse(std::string_view why) override;
  absl::Status refusal() const override { return refusal_; }

  absl::StatusOr<bool> scrub(byte_count most) override;

  bool has_room() const override { return log_->has_room(); }
  absl::Status make_room() override;
  absl::Status lend_room() override;
  byte_count reserve_left() const override { return byte_count(log_->reserve_left()); }
  byte_count free_space() const override { return byte_count(log_->free_space()); }

  absl::StatusOr<std::vector<batch_ptr>> read(log_index from, byte_count most) override;
  absl::StatusOr<std::vector<batch_ptr>> find(const missing_batches& wanted,
                                              byte_count most) override;
  absl::StatusOr<std::vector<batch_ptr>> memberships(log_index from) override;

 private:
  durable_storage(env& files, std::string dir, std::unique_ptr<dir_lock> lock,
                  const identity& owner);

  static absl::StatusOr<std::unique_ptr<durable_storage>> set_up(env& files,
                                                                 const durable_options& options,
                                                                 std::unique_ptr<dir_lock> lock);
  // Opens the log. Cuts it at the first corruption if the options allow that.
  absl::Status open_log(const durable_options& options);
  absl::Status cut(const noted_end& noted);
  absl::Status put_back(std::vector<batch_ptr> piece);
  // Removes the promise once the log is as long as it was before the corruption.
  absl::Status forget_promise();
  // Remembers the first failure of the file system: every later write returns it.
  absl::Status outcome_of(absl::Status write);

  env& files_;
  const std::string dir_;
  const std::unique_ptr<dir_lock> lock_;
  const identity owner_;
  std::unique_ptr<vote_file> vote_;
  std::unique_ptr<segmented_log> log_;
  std::optional<lost_entries> lost_;
  uint64_t first_ = 0;
  salvage salvage_;
  absl::Status refusal_;
  absl::Status failure_;
};

}  // namespace troupe::storage
