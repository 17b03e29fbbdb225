#include "storage/durable/segmented_log.h"

#include <algorithm>
#include <utility>

#include "proto/check.h"
#include "proto/trace.h"
#include "storage/append_check.h"
#include "storage/durable/log_recovery.h"
#include "storage/env/files.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

// A small batch takes several times its size in memory. That adds up where a log is one of many.
void limit_count(recent_batches& held, byte_count cache) {
  if (held.empty()) return;
  const auto oldest = held.find(held.first());
  if (static_cast<uint64_t>(held.end() - oldest) > cache.value / 512)
    held.drop_until((*oldest)->last_index());
}

}  // namespace

segmented_log::segmented_log(env& files, std::string dir, const identity& owner,
                             const log_options& options)
    : files_(files),
      dir_(std::move(dir)),
      owner_(owner),
      options_(options),
      recent_(options.cache) {}

absl::StatusOr<std::unique_ptr<segmented_log>> segmented_log::create(env& files,
                                                                     const std::string& dir,
                                                                     const identity& owner,
                                                                     const log_options& options) {
  auto log = std::unique_ptr<segmented_log>(new segmented_log(files, dir, owner, options));
  TROUPE_TRY(log->add_segment({}, /*starts_log=*/false));
  TROUPE_TRY(log->make_room());
  return log;
}

absl::StatusOr<std::unique_ptr<segmented_log>> segmented_log::open(env& files,
                                                                   const std::string& dir,
                                                                   const identity& owner,
                                                                   const log_options& options,
                                                                   const noted_end& noted) {
  auto log = std::unique_ptr<segmented_log>(new segmented_log(files, dir, owner, options));
  uint64_t batches = 0;
  const auto remember = [&](const batch_ptr& b) { ++batches, log->remember(b); };
  TROUPE_TRY_LET(log->segments_,
                 recover_segments(files, dir, owner, options.segments, noted, remember));
  log->purged_ = log->segments_.front()->header().previous;
  log->tail_ = log->newest().tail();
  if (!options.reserve) TROUPE_TRY(remove_if_there(files, dir + "/" + std::string(reserve_name)));
  TROUPE_TRY(log->spares_.remove_all());
  TROUPE_TRY(remove_if_there(files, log->trimmed_path()));
  TROUPE_TRY(log->make_room());
  TROUPE_EVENT(info) << "recovered " << batches << " batches in " << log->segments_.size()
                     << " segments from " << dir << ": entries after " << log->purged_.last.index
                     << " up to " << log->tail_.last;
  return log;
}

// -- finding entries ------------------------------------------------------------------------------

void segmented_log::remember(const batch_ptr& b) {
  runs_.add(b->first_index(), b->leader());
  recent_.add(b);
  if (!options_.reserve) limit_count(recent_, options_.cache);
  if (b->kind() == batch_kind::membership) memberships_.push_back(b);
  if (b->first_index() == log_index(1)) began_with_ = b->checksum();
}

segment& segmented_log::segment_of(log_index index) {
  TROUPE_CHECK(index > purged_.last.index && index <= tail_.last.index, "the entry is in the log");
  return **std::prev(std::partition_point(segments_.begin(), segments_.end(),
                                          [&](const auto& s) { return s->first() <= index; }));
}

absl::StatusOr<bool> segmented_log::may_end_at(log_index last) {
  if (last == purged_.last.index || last == tail_.last.index) return true;
  if (last < purged_.last.index || last > tail_.last.index) return false;
  TROUPE_TRY_LET(const auto found, segment_of(last).find(last));
  return found->last_index() == last;
}

// -- the end of the log ---------------------------------------------------------------------------

absl::Status segmented_log::append(std::span<const batch_ptr> batches) {
  while (!batches.empty()) {
    size_t count = newest().room_for(batches);
    if (count == 0) {
      TROUPE_TRY(roll());
      count = newest().room_for(batches);
    }
    TROUPE_TRY(newest().append(batches.first(count)));
    for (const auto& b : batches.first(count)) remember(b);
    tail_ = newest().tail();
    batches = batches.subspan(count);
  }
  return absl::OkStatus();
}

absl::Status segmented_log::sync() {
  TROUPE_TRY(newest().sync());
  return spares_.remove_if_space_is_short();
}

absl::Status segmented_log::roll() {
  TROUPE_TRY(newest().seal());
  TROUPE_TRY(add_segment(tail_, /*starts_log=*/false));
  return make_room();
}

// An old reserve is removed first: if its renaming to a segment was not durable, it may hold that
// segment's bytes.
absl::Status segmented_log::make_room() {
  if (has_room()) return absl::OkStatus();
  if (!options_.reserve) {
    files_.free_space(dir_);  // updates has_room()
    return absl::OkStatus();
  }
  if (lent_ != 0) {
    if (free_space() < lent_ + options_.segments.room()) return absl::OkStatus();
    lent_ = 0;
    TROUPE_TRY(newest().take_back());
  }
  const std::string path = dir_ + "/" + std::string(reserve_name);
  TROUPE_TRY(remove_if_there(files_, path));
  if (options_.left_free && free_space() < options_.segments.room()) return absl::OkStatus();
  auto made = files_.open(path, open_mode::create);
  auto status = made.ok() ? (*made)->allocate(options_.segments.room()) : made.status();
  reserved_ = status.ok();
  if (!absl::IsResourceExhausted(status)) return status;
  return made.ok() ? files_.remove(path) : absl::OkStatus();
}

uint64_t segmented_log::free_space() const {
  const uint64_t free = files_.free_space(dir_);
  return free - std::min(free, options_.left_free.value);
}

// The few entries that are written to a full disk need little.
absl::Status segmented_log::lend_room() {
  if (!options_.reserve || reserved_ || lent_ != 0) return absl::OkStatus();
  TROUPE_TRY_LET(lent_, newest().lend(options_.segments.room() / 4));
  return absl::OkStatus();
}

uint64_t segmented_log::reserve_left() const {
  const uint64_t size = options_.segments.size.value;
  const uint64_t in_segment = size - std::min(size, segments_.back()->end() + lent_ + size / 8);
  return options_.reserve ? in_segment : std::min(in_segment, files_.reserve_left());
}

// A spare gets a new header, so no crash may bring back its name in the log.
absl::StatusOr<std::unique_ptr<segment>> segmented_log::make_segment(const segment_header& header) {
  TROUPE_TRY(spares_.remove_if_space_is_short());
  if (!spares_.empty() && !header.starts_log) {
    TROUPE_TRY(sync_removals());
    auto reused = segment::reuse(files_, dir_, header, options_.segments, spares_.take());
    if (!absl::IsNotFound(reused.status())) return reused;  // an operator may delete spares
  }
  const auto from = std::exchange(reserved_, false) ? reserve_name : std::string_view();
  return segment::create(files_, dir_, header, options_.segments, from);
}

absl::Status segmented_log::add_segment(const log_tail& previous, bool starts_log) {
  const uint64_t sequence = segments_.empty() ? 1 : newest().header().sequence + 1;
  const segment_header header{owner_.node, owner_.incarnation, sequence, previous, starts_log};
  TROUPE_TRY_LET(auto made, make_segment(header));
  TROUPE_EVENT(debug) << "started segment " << made->path() << " after entry " << previous.last;
  segments_.push_back(std::move(made));
  lent_ = 0;
  removal_pending_ = false;  // making it synced the directory
  return absl::OkStatus();
}

absl::Status segmented_log::truncate_after(log_index last) {
  if (last == tail_.last.index) return absl::OkStatus();
  TROUPE_EVENT(info) << "truncating the log " << dir_ << " from " << tail_.last << " to " << last;
  recent_.clear();
  trimmed_.reset();
  // Removing the newest first leaves no hole, whenever a crash comes.
  while (newest().first() > last.next()) {
    const std::string path = newest().path();
    segments_.pop_back();
    tail_ = newest().tail();
    TROUPE_TRY(remove_in_order(path));
  }
  TROUPE_TRY(sync_removals());
  TROUPE_TRY(newest().cut(last));
  lent_ = 0;
  tail_ = newest().tail();
  runs_.truncate_after(last);
  while (!memberships_.empty() && memberships_.back()->last_index() > last) memberships_.pop_back();
  return absl::OkStatus();
}

absl::Status segmented_log::sync_removals() {
  return std::exchange(removal_pending_, false) ? files_.sync_dir(dir_) : absl::OkStatus();
}

absl::Status segmented_log::remove_in_order(const std::string& path, bool may_reuse) {
  TROUPE_TRY(sync_removals());
  removal_pending_ = true;
  return may_reuse ? spares_.add(path) : files_.remove(path);
}

// -- the start of the log -------------------------------------------------------------------------

absl::Status segmented_log::purge(log_index last) {
  if (last <= purged_.last.index) return absl::OkStatus();
  if (last >= tail_.last.index) {
    purged_ = tail_;
    runs_.clear();
  } else {
    // The purge ends where the batch with the first remaining entry begins.
    TROUPE_TRY_LET(const auto stays, segment_of(last.next()).find(last.next()));
    const log_index end = stays->first_index() - 1;
    if (end <= purged_.last.index) return absl::OkStatus();
    TROUPE_TRY_LET(const auto gone, segment_of(end).find(end));
    purged_ = gone->tail();
  }
  runs_.purge(purged_.last.index);
  while (!memberships_.empty() && memberships_.front()->last_index() <= purged_.last.index)
    memberships_.pop_front();
  return remove_purged_segments(/*may_reuse=*/options_.reserve);
}

absl::Status segmented_log::remove_purged_segments(bool may_reuse) {
  while (segments_.size() > 1 && segments_[1]->first() <= purged_.last.index.next()) {
    const std::string path = segments_.front()->path();
    segments_.pop_front();
    trimmed_.reset();
    TROUPE_EVENT(debug) << "removing purged segment " << path;
    TROUPE_TRY(remove_in_order(path, may_reuse));
  }
  return absl::OkStatus();
}

log_index segmented_log::purge_within(byte_count most, log_index last) const {
  byte_count freed;
  for (const auto& s : segments_) {
    const log_index end = s->tail().last.index;
    freed += options_.segments.size.value;
    if (freed >= most && end > purged_.last.index) return std::min(last, end);
  }
  return last;
}

// A call that changes the oldest segment drops the copy, so this begins again.
absl::StatusOr<segmented_log::removal> segmented_log::remove_purged() {
  if (!trimmed_) {
    TROUPE_TRY(remove_if_there(files_, trimmed_path()));
    TROUPE_TRY(spares_.remove_all());
    // Sealing cuts off the old bytes of a reused file. Without a batch, it was cut already.
    const bool has_batches = newest().first() <= tail_.last.index;
    if (has_batches && (newest().header().is_reused || newest().first() <= purged_.last.index)) {
      if (!has_room()) return removal::lacks_space;
      TROUPE_TRY(roll());
    }
    TROUPE_TRY(remove_purged_segments(/*may_reuse=*/false));
    // The copy does not continue an earlier segment that a power cut would bring back.
    TROUPE_TRY(sync_removals());
    TROUPE_TRY(make_room());
    if (oldest().first() > purged_.last.index) return removal::done;
    if (!has_room() || free_space() < oldest().end()) return removal::lacks_space;
  }
  const auto copied = copy_to_trimmed();
  if (absl::IsResourceExhausted(copied)) {
    trimmed_.reset();
    TROUPE_TRY(remove_if_there(files_, trimmed_path()));
    return removal::lacks_space;
  }
  TROUPE_TRY(copied);
  if (trimmed_->tail() != oldest().tail()) return removal::under_way;
  TROUPE_TRY(trimmed_->replace(files_, dir_));
  segments_.front() = std::move(trimmed_);
  return removal::done;
}

// Copies the next piece, and seals the copy after the last.
absl::Status segmented_log::copy_to_trimmed() {
  const byte_count size = options_.segments.size;
  if (!trimmed_) {
    auto header = oldest().header();
    header.previous = purged_;
    header.is_reused = false;
    TROUPE_TRY_LET(trimmed_,
                   segment::create_copy(files_, trimmed_path(), header, {size, byte_count(0)}));
  }
  const auto piece = std::min(byte_count(size.value / 4), MiB(1));
  std::vector<batch_ptr> batches;
  TROUPE_TRY(oldest().read(trimmed_->tail().last.index.next(), oldest().tail().last.index.next(),
                           piece, &batches));
  TROUPE_TRY(trimmed_->append(batches));
  TROUPE_TRY(trimmed_->sync());
  return trimmed_->tail() == oldest().tail() ? trimmed_->seal() : absl::OkStatus();
}

absl::Status segmented_log::reset(const log_tail& to) {
  trimmed_.reset();
  TROUPE_EVENT(info) << "the log " << dir_ << " restarts after " << to.last;
  // On a full disk the new segment needs the space of what the snapshot replaces.
  if (options_.reserve && !reserved_) {
    TROUPE_TRY(purge(to.last.index));
    TROUPE_TRY(newest().lend(0).status());
  }
  TROUPE_TRY(add_segment(to, /*starts_log=*/true));
  // Without a mark, a corrupt header would make this empty segment look unfinished, and the rest of
  // the old log would be taken for the log.
  TROUPE_TRY(newest().confirm());
  // The older segments are void now, so a crash may bring back any of them.
  removal_pending_ = true;
  while (segments_.size() > 1) {
    const std::string path = segments_.front()->path();
    segments_.pop_front();
    TROUPE_TRY(files_.remove(path));
  }
  // The new log may end before the entries in them.
  TROUPE_TRY(spares_.remove_all());
  runs_.clear();
  memberships_.clear();
  recent_.clear();
  tail_ = purged_ = to;
  TROUPE_TRY(newest().take_back());
  return make_room();
}

// -- reading --------------------------------------------------------------------------------------

absl::StatusOr<std::vector<batch_ptr>> segmented_log::read(log_index from, byte_count most) {
  TROUPE_TRY(check_in_log(purged_, tail_, from));
  std::vector<batch_ptr> found;
  uint64_t taken = 0;
  while (from <= tail_.last.index && from < recent_.first()) {
    const size_t before = found.size();
    TROUPE_TRY(segment_of(from).read(from, recent_.first(), most, &found));
    if (found.size() == before) return found;
    from = found.back()->last_index().next();
  }
  for (const auto& b : found) taken += b->bytes().size();
  if (from > tail_.last.index) return found;
  for (auto next = recent_.find(from); next != recent_.end(); ++next) {
    taken += (*next)->bytes().size();
    if (!found.empty() && taken > most.value) break;
    found.push_back(*next);
  }
  return found;
}

std::vector<batch_ptr> segmented_log::memberships(log_index from) const {
  const auto first = std::ranges::lower_bound(memberships_, from, {},
                                              [](const batch_ptr& b) { return b->last_index(); });
  return {first, memberships_.end()};
}

// -- scrubbing ------------------------------------------------------------------------------------

absl::StatusOr<bool> segmented_log::scrub(byte_count most) {
  if (scrubbed_ahead_ >= most) {
    scrubbed_ahead_ = byte_count(scrubbed_ahead_.value - most.value);
    return false;
  }
  scrub_from_ = std::max(scrub_from_, purged_.last.index.next());
  if (scrub_from_ > tail_.last.index) {
    scrub_from_ = log_index(0);
    return true;
  }
  TROUPE_TRY_LET(const auto checked, segment_of(scrub_from_).check(scrub_from_, most));
  scrub_from_ = checked.next;
  if (checked.bytes > most)
    scrubbed_ahead_ = byte_count(scrubbed_ahead_.value + checked.bytes.value - most.value);
  return false;
}

}  // namespace troupe::storage
