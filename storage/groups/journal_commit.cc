// The journal's side towards the disk: commits, checkpoints and space.
#include <algorithm>
#include <utility>
#include <vector>

#include "proto/trace.h"
#include "storage/groups/journal.h"
#include "storage/try.h"

namespace troupe::storage {

// -- commits --------------------------------------------------------------------------------------

uint64_t journal::position() const {
  const lock state(mutex_);
  return position_;
}

absl::Status journal::commit(uint64_t upto) {
  std::unique_lock state(mutex_);
  upto = std::min(upto, position_);
  if (!failure_.ok() || committed_ >= upto) return failure_;
  state.unlock();
  const lock turn(committing_);
  state.lock();
  // The commit that this one waited for may have covered it.
  if (!failure_.ok() || committed_ >= upto) return failure_;
  return write_block(state, ring_.oldest());
}

absl::Status journal::write_block(std::unique_lock<std::mutex>& state, uint64_t oldest) {
  TROUPE_TRY(failure_);
  const uint64_t upto = position_;
  writing_.swap(records_);
  ring_free_ -= std::min(ring_free_, shape_.block_size(writing_.size()));
  state.unlock();
  const auto written = outcome_of(ring_.append(writing_, oldest));
  writing_.clear();
  if (writing_.capacity() > MiB(1).value) std::string().swap(writing_);
  look_at_disk();
  state.lock();
  TROUPE_TRY(written);
  committed_ = upto;
  ring_free_ = ring_.free();
  ++commits_;
  return absl::OkStatus();
}

// Writes no block: probes would use up the ring while the disk is full.
absl::Status journal::probe() {
  const lock turn(committing_);
  std::unique_lock state(mutex_);
  if (!failure_.ok() || !records_.empty()) return write_block(state, ring_.oldest());
  state.unlock();
  look_at_disk();
  return outcome_of(ring_.probe());
}

absl::Status journal::outcome_of(absl::Status status) {
  if (status.ok()) return status;
  const lock state(mutex_);
  if (failure_.ok()) TROUPE_EVENT(error) << "no group writes any more: " << status.message();
  failure_.Update(status);
  return status;
}

// -- checkpoints ----------------------------------------------------------------------------------

bool journal::wants_checkpoint() const {
  const lock state(mutex_);
  if (!failure_.ok()) return false;
  if (blocked_) return looked_ && disk_free_ >= disk_needed();
  return has_records_ && ring_free_ < shape_.capacity() / 3 * 2;
}

absl::Status journal::checkpoint() {
  const lock only(checkpointing_);
  return run_checkpoint();
}

absl::Status journal::run_checkpoint() {
  std::unique_lock turn(committing_);
  std::unique_lock state(mutex_);
  if (!failure_.ok() || !(has_records_ || blocked_)) return failure_;
  // The frozen changes are exactly those of the blocks before `oldest`.
  const auto frozen = pending_.freeze();
  const uint64_t frozen_upto = position_;
  has_records_ = false;
  if (!records_.empty()) TROUPE_TRY(write_block(state, ring_.oldest()));
  const uint64_t oldest = ring_.next();
  state.unlock();
  turn.unlock();

  const auto written = write_frozen(frozen);
  const bool full = absl::IsResourceExhausted(written);
  if (!full) TROUPE_TRY(written);
  look_at_disk();

  turn.lock();
  state.lock();
  pending_.prune();
  if (full && !blocked_) TROUPE_EVENT(warn) << "no checkpoint for now: " << written.message();
  blocked_ = full;
  looked_ = false;
  if (full) return failure_;
  TROUPE_TRY(write_block(state, oldest));
  if (truncated_ <= frozen_upto) truncated_.reset();
  return absl::OkStatus();
}

absl::StatusOr<bool> journal::wipe() {
  const lock only(checkpointing_);
  if (!wiping_before_) TROUPE_TRY(run_checkpoint());
  const lock turn(committing_);
  {
    const lock state(mutex_);
    TROUPE_TRY(failure_);
    if (!wiping_before_ && blocked_)
      return absl::ResourceExhaustedError(root_ + ": the disk has no space for a checkpoint");
  }
  if (!wiping_before_) wiping_before_ = ring_.tail();
  auto is_done = ring_.wipe_before(*wiping_before_);
  TROUPE_TRY(outcome_of(is_done.status()));
  if (*is_done) wiping_before_.reset();
  return is_done;
}

absl::Status journal::write_frozen(const std::vector<pending_ptr>& frozen) {
  if (frozen.size() >= many_files) write_together(frozen);
  for (const auto& f : frozen) {
    const lock disk(f->on_disk);
    TROUPE_TRY(write_back(*f, f->frozen));
    const lock state(mutex_);
    pending_.written(f);
  }
  return absl::OkStatus();
}

// A failure may be that of any file on the disk. The changes then stay, and are written one by one.
void journal::write_together(const std::vector<pending_ptr>& frozen) {
  const auto status = files_.sync_together(root_, [&] {
    for (const auto& f : frozen) {
      const lock disk(f->on_disk);
      if (f->frozen.empty()) continue;
      TROUPE_TRY_LET(const auto real, open_real_file(*f));
      TROUPE_TRY(f->frozen.write_to(*real));
    }
    return absl::OkStatus();
  });
  if (absl::IsUnimplemented(status)) return;
  for (const auto& f : frozen) {
    const lock disk(f->on_disk);
    f->may_have_lost_pages |= !status.ok();
    const lock state(mutex_);
    if (status.ok()) pending_.written(f);
  }
}

absl::StatusOr<std::unique_ptr<file>> journal::open_real_file(pending_file& of) {
  TROUPE_TRY_LET(auto real, files_.open(path_of(of), open_mode::existing));
  if (std::exchange(of.may_have_lost_pages, false)) TROUPE_TRY(real->discard_cache());
  return real;
}

absl::Status journal::write_back(pending_file& to, const overlay& changes) {
  if (changes.empty()) return absl::OkStatus();
  return change_real_file(to, [&](file& real) { return changes.write_to(real); });
}

// A full disk is not final: the next checkpoint writes all changes again, into new pages.
absl::Status journal::change_real_file(pending_file& of,
                                       absl::FunctionRef<absl::Status(file&)> change) {
  const auto real = open_real_file(of);
  auto status = real.ok() ? change(**real) : real.status();
  if (status.ok()) status = (*real)->sync();
  of.may_have_lost_pages = !status.ok();
  return absl::IsResourceExhausted(status) ? status : outcome_of(status);
}

// -- space ----------------------------------------------------------------------------------------

// For voids, and for the block that ends a checkpoint.
uint64_t journal::margin() const {
  return std::max(shape_.capacity() / 16, 4 * shape_.block_size(0));
}

bool journal::ring_takes(uint64_t bytes) const {
  return shape_.block_size(records_.size() + bytes) + margin() <= ring_free_;
}

absl::Status journal::make_space(uint64_t bytes) {
  const auto fits = [&] {
    const lock state(mutex_);
    return ring_takes(bytes);
  };
  TROUPE_TRY(commit());
  if (fits()) return absl::OkStatus();
  const lock only(checkpointing_);
  if (fits()) return absl::OkStatus();
  TROUPE_TRY(run_checkpoint());
  const lock state(mutex_);
  if (!blocked_) return absl::OkStatus();
  return absl::ResourceExhaustedError(root_ + ": the journal and the disk are full");
}

// The last page of each file may be a new one.
uint64_t journal::disk_needed() const {
  return pending_.bytes() + pending_.dirty().size() * shape_.page;
}

void journal::look_at_disk() {
  disk_free_ = files_.free_space(root_);
  looked_ = true;
}

journal::space journal::measure() const {
  const lock state(mutex_);
  const uint64_t disk = disk_free_;
  const uint64_t taken = shape_.block_size(records_.size()) + margin();
  space now;
  now.commits = commits_;
  now.pending = pending_.bytes();
  now.free = disk == UINT64_MAX ? disk : disk - std::min(disk, disk_needed());
  now.reserve = (ring_free_ - std::min(ring_free_, taken)) / 2;
  // Writes that are under way when the disk counts as full should still reach their files.
  now.full = blocked_ || now.free < shape_.capacity() / 8;
  now.empty = failure_.ok() && !has_records_ && !blocked_;
  return now;
}

}  // namespace troupe::storage
