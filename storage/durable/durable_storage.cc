#include "storage/durable/durable_storage.h"

#include <algorithm>
#include <utility>

#include <absl/strings/str_cat.h>

#include "proto/trace.h"
#include "storage/append_check.h"
#include "storage/durable/log_repair.h"
#include "storage/durable/promise_file.h"
#include "storage/durable/segment_format.h"
#include "storage/env/files.h"
#include "storage/refusal.h"
#include "storage/snapshots/snapshot_store.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

std::string log_dir_of(const std::string& dir) { return dir + "/log"; }

// Removes what an interrupted set-up left: none of it counts. A vote or a log without any identity,
// even an unfinished one, is data loss.
absl::Status clear_unfinished(env& files, const std::string& dir) {
  TROUPE_TRY_LET(const auto names, files.list(dir));
  const auto present = [&](const char* name) {
    return std::find(names.begin(), names.end(), name) != names.end();
  };
  const std::string log_dir = log_dir_of(dir);
  const auto listed = list_segments(files, log_dir);
  if (!absl::IsNotFound(listed.status())) TROUPE_TRY(listed.status());
  const auto segments = listed.value_or(std::vector<uint64_t>());
  if (!present(unfinished_identity_file)) {
    if (!present(vote_file_name) && segments.empty()) return absl::OkStatus();
    return absl::DataLossError(absl::StrCat("data directory ", dir,
                                            " has a vote or a log but no identity: it is missing"));
  }
  TROUPE_EVENT(info) << "the first start in " << dir << " was interrupted: starting over";
  if (present(vote_file_name)) TROUPE_TRY(files.remove(dir + "/" + vote_file_name));
  for (const uint64_t s : segments) TROUPE_TRY(files.remove(segment_path(log_dir, s)));
  return segments.empty() ? absl::OkStatus() : files.sync_dir(log_dir);
}

}  // namespace

durable_storage::durable_storage(env& files, std::string dir, std::unique_ptr<dir_lock> lock,
                                 const identity& owner)
    : files_(files),
      dir_(std::move(dir)),
      lock_(std::move(lock)),
      owner_(owner),
      salvage_(files_, log_dir_of(dir_), owner) {}

absl::StatusOr<std::unique_ptr<durable_storage>> durable_storage::open(
    env& files, const durable_options& options) {
  TROUPE_SPAN(info, "storage.open", "dir=" << options.dir);
  TROUPE_TRY(files.create_dirs(options.dir));
  TROUPE_TRY_LET(auto lock, files.lock_dir(options.dir));
  TROUPE_TRY_LET(const auto owner, read_identity(files, options.dir));
  if (!owner.has_value()) return set_up(files, options, std::move(lock));
  if (owner->node != options.node)
    return absl::FailedPreconditionError(absl::StrCat("data directory ", options.dir,
                                                      " belongs to node ", owner->node.value,
                                                      ", not to node ", options.node.value));
  // An interrupted set-up may have left a name that is not durable.
  TROUPE_TRY(files.sync_dir(options.dir));
  auto opened = std::unique_ptr<durable_storage>(
      new durable_storage(files, options.dir, std::move(lock), *owner));
  // Opening the vote writes to its file. A corrupt log that may not be cut must leave everything
  // unchanged, so it is opened before the vote. One that may be cut is opened once the vote is
  // known to be good.
  if (!options.cut_damage) TROUPE_TRY(opened->open_log(options));
  TROUPE_TRY_LET(opened->vote_, vote_file::open(opened->files_, options.dir, *owner));
  if (options.cut_damage) TROUPE_TRY(opened->open_log(options));
  opened->refusal_ = read_refusal(files, options.dir);
  if (!absl::IsFailedPrecondition(opened->refusal_)) TROUPE_TRY(opened->refusal_);
  TROUPE_EVENT(info) << "opened with vote " << opened->saved_vote();
  return opened;
}

absl::StatusOr<std::unique_ptr<durable_storage>> durable_storage::set_up(
    env& files, const durable_options& options, std::unique_ptr<dir_lock> lock) {
  const identity owner{options.node, options.incarnation};
  TROUPE_TRY(clear_unfinished(files, options.dir));
  // The refusal was of the data that the operator has removed.
  TROUPE_TRY(remove_if_there(files, options.dir + "/" + refusal_file));
  TROUPE_TRY(begin_identity(files, options.dir, owner));
  auto made = std::unique_ptr<durable_storage>(
      new durable_storage(files, options.dir, std::move(lock), owner));
  TROUPE_TRY_LET(made->vote_, vote_file::create(made->files_, options.dir, owner));
  TROUPE_TRY(files.create_dirs(log_dir_of(options.dir)));
  TROUPE_TRY_LET(made->log_,
                 segmented_log::create(made->files_, log_dir_of(options.dir), owner, options.log));
  TROUPE_TRY(files.sync_dir(options.dir));
  TROUPE_TRY(finish_identity(files, options.dir));
  TROUPE_EVENT(info) << "set up for node " << owner.node;
  return made;
}

absl::Status durable_storage::open_log(const durable_options& options) {
  const auto log_dir = log_dir_of(dir_);
  TROUPE_TRY_LET(lost_, read_promise(files_, dir_, owner_));
  TROUPE_TRY_LET(const auto note, vote_ ? vote_->last_note() : read_log_note(files_, dir_, owner_));
  first_ = note.first;
  // A flaky block can pass one read and fail the next, so a cut may have to be repeated.
  constexpr int max_cuts = 4;
  for (int cuts = 0; !log_; ++cuts) {
    // Until the log is repaired, the note may be older than the corruption.
    const log_id durable = lost_ && note.end <= lost_->last ? log_id() : note.end;
    const noted_end noted{durable, options.is_note_durable && durable};
    auto log = segmented_log::open(files_, log_dir, owner_, options.log, noted);
    if (!absl::IsDataLoss(log.status()) || !options.cut_damage) {
      TROUPE_TRY_LET(log_, std::move(log));
    } else if (cuts == max_cuts) {
      return absl::UnknownError(
          absl::StrCat(log.status().message(), ": each read gives other bytes"));
    } else {
      TROUPE_TRY(cut(noted));
    }
  }
  // The removal of quarantined files may have been interrupted.
  return lost_ ? forget_promise() : salvage_.clear();
}

// Writes the promise first: until it is durable, only the corruption shows that entries are
// missing.
absl::Status durable_storage::cut(const noted_end& noted) {
  TROUPE_TRY_LET(const auto covered, newest_by_name(files_, snapshots_of(dir_)));
  TROUPE_TRY_LET(const auto damage, find_damage(files_, log_dir_of(dir_), owner_,
                                                {noted, covered, saved_vote().leader}));
  if (!damage) return absl::OkStatus();
  auto lost = damage->lost;
  if (lost_) lost.last = std::max(lost.last, lost_->last);
  if (lost_ && lost.first == 0) lost.first = lost_->first;
  if (lost.first == 0) lost.first = first_;
  // Nothing readable shows how far the log went.
  if (!lost.last) return absl::DataLossError(lost.where);
  TROUPE_EVENT(warn) << lost.where
                     << ": the log is quarantined from there, until it is repaired up to "
                     << lost.last;
  // On a full disk the copies use the reserve's space. Opening allocates a new reserve if it can.
  TROUPE_TRY(
      remove_if_there(files_, absl::StrCat(log_dir_of(dir_), "/", std::string(reserve_name))));
  TROUPE_TRY(write_promise(files_, dir_, owner_, lost));
  lost_ = std::move(lost);
  return cut_damage(files_, log_dir_of(dir_), *damage);
}

absl::Status durable_storage::forget_promise() {
  if (!lost_ || log_->tail().last < lost_->last) return absl::OkStatus();
  TROUPE_EVENT(info) << "the log in " << dir_ << " is repaired to its length before the corruption";
  // A promise that a crash brings back only makes the node wait.
  TROUPE_TRY(files_.remove(dir_ + "/" + promise_file_name));
  TROUPE_TRY(files_.sync_dir(dir_));
  lost_.reset();
  return salvage_.clear();
}

absl::StatusOr<std::optional<missing_batches>> durable_storage::restore() {
  TROUPE_TRY(failure_);
  std::vector<batch_ptr> piece;
  // A piece that can no longer be read is missing too, so the search is repeated.
  for (int tries = 0; tries < 2 && piece.empty(); ++tries) {
    if (!lost_ || !has_room()) return std::nullopt;
    auto way = salvage_.find_way(tail().last.index, {lost_->last});
    TROUPE_TRY(outcome_of(way.status()));
    if (const auto* missing = std::get_if<missing_batches>(&*way)) return *missing;
    const auto& runs = std::get<std::vector<batch_run>>(*way);
    if (runs.empty()) return std::nullopt;
    piece = salvage_.read(runs.front());
  }
  TROUPE_TRY(put_back(std::move(piece)));
  return std::nullopt;
}

// Appends the batches that continue the log. They always fit into the reserve.
absl::Status durable_storage::put_back(std::vector<batch_ptr> piece) {
  std::erase_if(piece, [&](const auto& b) { return b->last_index() <= tail().last.index; });
  if (piece.empty() || !check_follows(tail(), piece).ok()) return absl::OkStatus();
  TROUPE_EVENT(info) << "puts back " << piece.size() << " batches up to " << piece.back()->last()
                     << " in " << dir_;
  TROUPE_TRY(outcome_of(log_->append(piece)));
  return sync();
}

absl::Status durable_storage::keep_aside(std::span<const batch_ptr> batches) {
  TROUPE_TRY(failure_);
  if (!lost_ || batches.empty()) return absl::OkStatus();
  return outcome_of(salvage_.add(batches));
}

absl::Status durable_storage::outcome_of(absl::Status write) {
  if (!write.ok() && failure_.ok()) {
    TROUPE_EVENT(error) << "nothing is written any more: " << write.message();
    failure_ = write;
  }
  return write;
}

absl::Status durable_storage::save_vote(const vote& v) {
  TROUPE_TRY(sync());
  return outcome_of(vote_->save(v, joined() || (!log_->tail().last && !lost_)));
}

absl::Status durable_storage::append(std::span<const batch_ptr> batches) {
  TROUPE_TRY(failure_);
  TROUPE_TRY(check_follows(log_->tail(), batches));
  return outcome_of(log_->append(batches));
}

absl::Status durable_storage::sync() {
  TROUPE_TRY(failure_);
  TROUPE_TRY(outcome_of(log_->sync()));
  if (log_->began_with() != 0) first_ = log_->began_with();
  TROUPE_TRY(outcome_of(vote_->note({log_->tail().last, first_})));
  return outcome_of(forget_promise());
}

absl::Status durable_storage::truncate_after(log_index last) {
  TROUPE_TRY(failure_);
  TROUPE_TRY_LET(const bool possible, log_->may_end_at(last));
  if (!possible) return no_batch_ends_at(last);
  if (last != log_->tail().last.index) TROUPE_TRY(outcome_of(vote_->forget_note()));
  return outcome_of(log_->truncate_after(last));
}

absl::Status durable_storage::purge(log_index last) {
  TROUPE_TRY(failure_);
  return outcome_of(log_->purge(last));
}

absl::StatusOr<bool> durable_storage::remove_purged() {
  TROUPE_TRY(failure_);
  const auto progress = log_->remove_purged();
  TROUPE_TRY(outcome_of(progress.status()));
  if (*progress == segmented_log::removal::lacks_space)
    return absl::ResourceExhaustedError(dir_ + ": the disk has no space to rewrite a segment");
  return *progress == segmented_log::removal::done;
}

absl::Status durable_storage::reset(const log_tail& to) {
  TROUPE_TRY(failure_);
  TROUPE_TRY(outcome_of(vote_->forget_note()));
  TROUPE_TRY(outcome_of(log_->reset(to)));
  return outcome_of(forget_promise());
}

absl::Status durable_storage::note_committed(log_index last) {
  TROUPE_TRY(failure_);
  return outcome_of(vote_->note_committed(last));
}

absl::Status durable_storage::save_lease(duration lease) {
  TROUPE_TRY(failure_);
  return outcome_of(vote_->save_lease(lease));
}

absl::Status durable_storage::refuse(std::string_view why) {
  auto to = files_.open(dir_ + "/" + refusal_file, open_mode::create);
  if (absl::IsAlreadyExists(to.status())) return files_.sync_dir(dir_);
  TROUPE_TRY(to.status());
  TROUPE_TRY(files_.sync_dir(dir_));
  TROUPE_TRY((*to)->write(0, std::string(why) + "\n"));
  return (*to)->sync();
}

absl::StatusOr<bool> durable_storage::scrub(byte_count most) {
  TROUPE_TRY(failure_);
  auto all_seen = log_->scrub(most);
  TROUPE_TRY(outcome_of(all_seen.status()));
  if (!*all_seen) return false;
  TROUPE_TRY(outcome_of(vote_->scrub()));
  TROUPE_TRY_LET(const auto owner, read_identity(files_, dir_));
  if (owner == owner_) return true;
  return outcome_of(
      absl::DataLossError(absl::StrCat(dir_, "/", identity_file, ": it is missing or changed")));
}

absl::Status durable_storage::make_room() {
  TROUPE_TRY(failure_);
  return outcome_of(log_->make_room());
}

absl::Status durable_storage::lend_room() {
  TROUPE_TRY(failure_);
  return outcome_of(log_->lend_room());
}

absl::StatusOr<std::vector<batch_ptr>> durable_storage::read(log_index from, byte_count most) {
  return log_->read(from, most);
}

absl::StatusOr<std::vector<batch_ptr>> durable_storage::find(const missing_batches& wanted,
                                                             byte_count most) {
  TROUPE_TRY_LET(auto found, log_storage::find(wanted, most));
  return found.empty() && lost_ ? salvage_.find(wanted, most) : std::move(found);
}

absl::StatusOr<std::vector<batch_ptr>> durable_storage::memberships(log_index from) {
  return log_->memberships(from);
}

}  // namespace troupe::storage
