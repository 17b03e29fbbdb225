#include "storage/rocksdb/rocksdb_storage.h"

#include <algorithm>
#include <utility>

#include <absl/strings/str_cat.h>
#include <rocksdb/convenience.h>
#include <rocksdb/file_system.h>
#include <rocksdb/write_batch.h>

#include "proto/trace.h"
#include "storage/append_check.h"
#include "storage/env/posix_env.h"
#include "storage/refusal.h"
#include "storage/rocksdb/rocksdb_eraser.h"
#include "storage/rocksdb/rocksdb_open.h"
#include "storage/rocksdb/rocksdb_status.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

// As `rewrite` in storage/env/files.h, on the file system of the database.
absl::Status rewrite_log(rocksdb::FileSystem& files, const std::string& path) {
  std::unique_ptr<rocksdb::FSRandomRWFile> log;
  TROUPE_TRY(status_of(files.NewRandomRWFile(path, {}, &log, nullptr), path));
  std::unique_ptr<rocksdb::FSRandomAccessFile> cached;
  TROUPE_TRY(status_of(files.NewRandomAccessFile(path, {}, &cached, nullptr), path));
  std::string room(uncache_unit, '\0');
  rocksdb::Slice bytes;
  for (uint64_t at = 0;; at += bytes.size()) {
    TROUPE_TRY(status_of(log->Read(at, room.size(), {}, &bytes, room.data(), nullptr), path));
    if (bytes.empty()) return status_of(log->Sync({}, nullptr), path);
    cached->InvalidateCache(at, room.size()).PermitUncheckedError();  // only a hint
    TROUPE_TRY(status_of(log->Write(at, bytes, {}, nullptr), path));
  }
}

// By default RocksDB moves what it recovers into new files. Otherwise it keeps the write-ahead logs
// of the last process, which may have pages whose sync has failed. The next recovery would stop
// there, and drop all later logs.
absl::Status rewrite_old_logs(rocksdb::DB& db) {
  rocksdb::VectorLogPtr logs;
  std::unique_ptr<rocksdb::LogFile> current;
  TROUPE_TRY(status_of(db.GetSortedWalFiles(logs), db.GetName()));
  TROUPE_TRY(status_of(db.GetCurrentWalFile(&current), db.GetName()));
  const auto dir = db.GetDBOptions().wal_dir.empty() ? db.GetName() : db.GetDBOptions().wal_dir;
  for (const auto& log : logs)
    if (log->Type() == rocksdb::kAliveLogFile && log->LogNumber() < current->LogNumber())
      TROUPE_TRY(rewrite_log(*db.GetFileSystem(), dir + log->PathName()));
  return absl::OkStatus();
}

}  // namespace

std::string mark_name(const std::string& family) { return family + ".mark"; }

rocksdb_storage::rocksdb_storage(rocksdb::DB& db, rocksdb::ColumnFamilyHandle& family,
                                 const rocksdb_options& options)
    : db_(db),
      family_(family),
      options_(options),
      path_(db.GetName()),
      eraser_(std::make_unique<rocksdb_eraser>(db, family)),
      recent_(options.cache) {}

rocksdb_storage::~rocksdb_storage() = default;

absl::StatusOr<std::unique_ptr<rocksdb_storage>> rocksdb_storage::open(
    rocksdb::DB& db, rocksdb::ColumnFamilyHandle& family, const rocksdb_options& options) {
  TROUPE_SPAN(info, "storage.open", "database=" << db.GetName());
  const auto used = db.GetDBOptions();
  if (used.wal_recovery_mode != rocksdb::WALRecoveryMode::kPointInTimeRecovery ||
      !used.paranoid_checks || used.unordered_write)
    return absl::InvalidArgumentError(
        absl::StrCat("database ", db.GetName(),
                     ": a log needs point-in-time recovery, paranoid checks and ordered writes"));
  if (used.avoid_flush_during_recovery) TROUPE_TRY(rewrite_old_logs(db));
  auto opened = std::unique_ptr<rocksdb_storage>(new rocksdb_storage(db, family, options));
  std::string state;
  const auto found = db.Get({}, &family, state_key, &state);
  if (found.IsNotFound()) {
    TROUPE_TRY(opened->set_up());
  } else {
    TROUPE_TRY(status_of(found, db.GetName()));
    TROUPE_TRY(opened->recover(state));
    TROUPE_TRY(opened->read_refusal());
  }
  TROUPE_EVENT(info) << "opened with vote " << opened->saved_vote();
  return opened;
}

absl::Status rocksdb_storage::set_up() {
  const std::string mark = absl::StrCat(path_, "/", mark_name(family_.GetName()));
  auto& files = *db_.GetFileSystem();
  // An interrupted set-up leaves a mark that is torn or has the number 0.
  const auto old = sync_mark::open(files, mark);
  const bool lost = old.ok() && (*old)->number() > 0;
  const auto it = std::unique_ptr<rocksdb::Iterator>(db_.NewIterator({}, &family_));
  it->SeekToFirst();
  TROUPE_TRY(status_of(it->status(), path_));
  if (lost || it->Valid())
    return absl::DataLossError(
        absl::StrCat("database ", path_, ": the state of its node is missing"));
  TROUPE_TRY_LET(mark_, sync_mark::create(files, mark, options_.incarnation));
  state_.owner = {options_.node, options_.incarnation};
  TROUPE_TRY(write_state(state_));
  return sync();
}

absl::Status rocksdb_storage::recover(const std::string& state) {
  auto decoded = decode_state(state);
  if (!decoded.ok()) return here(decoded.status());
  state_ = *decoded;
  if (state_.owner.node != options_.node)
    return absl::FailedPreconditionError(absl::StrCat("database ", path_, " belongs to node ",
                                                      state_.owner.node.value, ", not to node ",
                                                      options_.node.value));
  auto mark =
      sync_mark::open(*db_.GetFileSystem(), absl::StrCat(path_, "/", mark_name(family_.GetName())));
  if (absl::IsNotFound(mark.status())) return absl::DataLossError(mark.status().message());
  TROUPE_TRY_LET(mark_, std::move(mark));
  tail_ = purged();
  number_ = state_.number;
  const auto whole = scan(tail_.last.index.next(), [&](const batch_record& r) {
    runs_.add(r.batch->first_index(), r.batch->leader());
    recent_.add(r.batch);
    tail_ = r.batch->tail();
    number_ = std::max(number_, r.number);
    return true;
  });
  if (!whole.ok() && !absl::IsFailedPrecondition(whole)) return whole;
  const bool shorter = tail_.last.index < mark_->tail() && state_.shortened <= mark_->number();
  if (mark_->incarnation() != incarnation() || number_ < mark_->number() || shorter)
    return absl::DataLossError(absl::StrCat(
        "database ", path_, ": it ends with write ", number_, " and entry ", tail_.last.index.value,
        ", and write ", mark_->number(), " and entry ", mark_->tail().value, " were durable"));
  if (!whole.ok()) TROUPE_TRY(cut_off(whole));
  // If only the process ended, what was recovered from the write-ahead log may never have been
  // synced.
  TROUPE_TRY(status_of(db_.Flush(rocksdb::FlushOptions(), &family_), path_));
  return mark_->move_to(number_, tail_.last.index);
}

// The incarnation is in the name, because an emptied column family keeps the files beside it.
std::string rocksdb_storage::refusal_path() const {
  return absl::StrCat(path_, "/", refusal_file, "-", absl::Hex(incarnation(), absl::kZeroPad16));
}

absl::Status rocksdb_storage::refuse(std::string_view why) {
  const auto line = std::string(why) + "\n";
  TROUPE_TRY(status_of(
      rocksdb::WriteStringToFile(db_.GetEnv(), line, refusal_path(), /*should_sync=*/true), path_));
  std::unique_ptr<rocksdb::Directory> dir;
  TROUPE_TRY(status_of(db_.GetEnv()->NewDirectory(path_, &dir), path_));
  return status_of(dir->Fsync(), path_);
}

absl::Status rocksdb_storage::read_refusal() {
  const auto found = db_.GetEnv()->FileExists(refusal_path());
  if (found.IsNotFound()) return absl::OkStatus();
  TROUPE_TRY(status_of(found, path_));
  std::string content;
  TROUPE_TRY(status_of(rocksdb::ReadFileToString(db_.GetEnv(), refusal_path(), &content), path_));
  refusal_ = refusal_in(refusal_path(), content);
  return absl::OkStatus();
}

absl::Status rocksdb_storage::cut_off(const absl::Status& why) {
  TROUPE_EVENT(warn) << "cut off what was never durable: " << why.message();
  rocksdb::WriteBatch changes;
  changes.DeleteRange(&family_, batch_key(tail_.last.index.next()), end_of_batches());
  TROUPE_TRY(write_state(state_, std::move(changes)));
  return sync();
}

absl::Status rocksdb_storage::scan(log_index from,
                                   absl::FunctionRef<bool(const batch_record&)> visit) const {
  const std::string first = batch_key({}), end = end_of_batches();
  const rocksdb::Slice lower(first), upper(end);
  rocksdb::ReadOptions o;
  o.fill_cache = false;
  o.iterate_lower_bound = &lower;
  o.iterate_upper_bound = &upper;
  const auto it = std::unique_ptr<rocksdb::Iterator>(db_.NewIterator(o, &family_));
  const auto missing = [&] {
    return here(absl::DataLossError(absl::StrCat("the batch of ", from.value, " is missing")));
  };
  std::optional<log_tail> before;
  if (from == purged().last.index.next()) before = purged();
  it->SeekForPrev(batch_key(from));
  if (!it->Valid() && it->status().ok()) it->SeekToFirst();
  const bool any = it->Valid();
  for (; it->Valid(); it->Next()) {
    const auto record = decode_batch(it->key().ToStringView(), it->value().ToStringView());
    if (!record.ok()) return here(record.status());
    const auto& b = record->batch;
    if (before) {
      if (b->first_index() > before->last.index.next())
        TROUPE_TRY(check_absent(before->last.index.next()));
      if (auto follows = check_follows(*before, *b); !follows.ok()) return here(follows);
    } else if (b->first_index() > from || b->last_index() < from) {
      return missing();
    }
    before = b->tail();
    if (!visit(*record)) return absl::OkStatus();
  }
  TROUPE_TRY(status_of(it->status(), path_));
  TROUPE_TRY(check_absent(before ? before->last.index.next() : from));
  return any || from > tail_.last.index ? absl::OkStatus() : missing();
}

// Iterators may lose read errors (rocksdb_reads.h). Lookups report them.
absl::Status rocksdb_storage::check_absent(log_index first) const {
  rocksdb::PinnableSlice batch;
  const auto found = db_.Get({}, &family_, batch_key(first), &batch);
  if (found.IsNotFound()) return absl::OkStatus();
  TROUPE_TRY(status_of(found, path_));
  return here(absl::DataLossError(
      absl::StrCat("a table with the batch of ", first.value, " cannot be read")));
}

absl::StatusOr<log_tail> rocksdb_storage::end_before(log_index last) const {
  if (last >= tail_.last.index) return tail_;
  for (auto index = last; index > purged().last.index;) {
    batch_ptr found;
    TROUPE_TRY(scan(index, [&](const batch_record& r) {
      found = r.batch;
      return false;
    }));
    if (found->last_index() <= last) return found->tail();
    index = found->first_index() - 1;
  }
  return purged();
}

absl::Status rocksdb_storage::here(const absl::Status& what) const {
  return absl::Status(what.code(), absl::StrCat("database ", path_, ": ", what.message()));
}

absl::Status rocksdb_storage::write(rocksdb::WriteBatch& changes) {
  TROUPE_TRY(outcome_of(db_.Write(rocksdb::WriteOptions(), &changes)));
  ++number_;
  dirty_ = true;
  return absl::OkStatus();
}

absl::Status rocksdb_storage::write_state(const state_record& next, rocksdb::WriteBatch changes) {
  state_record numbered = next;
  numbered.number = number_ + 1;
  changes.Put(&family_, state_key, encode(numbered));
  TROUPE_TRY(write(changes));
  state_ = numbered;
  return absl::OkStatus();
}

absl::Status rocksdb_storage::outcome_of(absl::Status write) {
  if (!write.ok() && failure_.ok()) {
    TROUPE_EVENT(error) << "writing failed, nothing is written any more: " << write.message();
    failure_ = write;
  }
  return write;
}

absl::Status rocksdb_storage::outcome_of(const rocksdb::Status& write) {
  return outcome_of(status_of(write, path_));
}

absl::Status rocksdb_storage::save_vote(const vote& v) {
  TROUPE_TRY(failure_);
  state_record next = state_;
  next.voted = v;
  next.joined = joined() || !tail_.last;
  TROUPE_TRY(write_state(next));
  return sync();
}

absl::Status rocksdb_storage::append(std::span<const batch_ptr> batches) {
  TROUPE_TRY(failure_);
  TROUPE_TRY(check_follows(tail_, batches));
  if (batches.empty()) return absl::OkStatus();
  rocksdb::WriteBatch changes;
  const std::string number = encode_number(number_ + 1);
  for (const auto& b : batches) {
    const std::string first = batch_key(b->first_index());
    const rocksdb::Slice key(first), value[] = {number, b->bytes()};
    changes.Put(&family_, rocksdb::SliceParts(&key, 1), rocksdb::SliceParts(value, 2));
  }
  TROUPE_TRY(write(changes));
  for (const auto& b : batches) {
    runs_.add(b->first_index(), b->leader());
    recent_.add(b);
  }
  tail_ = batches.back()->tail();
  return absl::OkStatus();
}

absl::Status rocksdb_storage::sync() {
  TROUPE_TRY(failure_);
  if (!dirty_) return absl::OkStatus();
  const bool durably = options_.sync == sync_mode::always;
  TROUPE_TRY(outcome_of(db_.FlushWAL(durably)));
  dirty_ = false;
  return durably ? outcome_of(mark_->move_to(number_, tail_.last.index)) : absl::OkStatus();
}

absl::Status rocksdb_storage::note_committed(log_index last) {
  TROUPE_TRY(failure_);
  return outcome_of(mark_->note_committed(last));
}

absl::Status rocksdb_storage::save_lease(duration lease) {
  TROUPE_TRY(failure_);
  return outcome_of(mark_->save_lease(lease));
}

absl::Status rocksdb_storage::truncate_after(log_index last) {
  TROUPE_TRY(failure_);
  TROUPE_TRY_LET(const auto end, end_before(last));
  if (end.last.index != last) return no_batch_ends_at(last);
  if (end == tail_) return absl::OkStatus();
  rocksdb::WriteBatch changes;
  changes.DeleteRange(&family_, batch_key(last.next()), batch_key(tail_.last.index.next()));
  state_record next = state_;
  next.shortened = number_ + 1;
  TROUPE_TRY(write_state(next, std::move(changes)));
  tail_ = end;
  runs_.truncate_after(last);
  recent_.clear();
  // The truncation must be durable before anything replaces the entries: recovery relies on that.
  return sync();
}

absl::Status rocksdb_storage::purge(log_index last) {
  TROUPE_TRY(failure_);
  TROUPE_TRY_LET(const auto end, end_before(last));
  if (end == purged()) return absl::OkStatus();
  const std::string from = batch_key({}), to = batch_key(end.last.index.next());
  rocksdb::WriteBatch changes;
  // The range includes earlier purges, whose deletions may be in the files that are removed below.
  changes.DeleteRange(&family_, from, to);
  state_record next = state_;
  next.purged = end;
  TROUPE_TRY(write_state(next, std::move(changes)));
  runs_.purge(end.last.index);
  if (end == tail_) runs_.clear();
  // RocksDB removes whole files at once and durably, so the purge must be durable before. It frees
  // the rest when it merges files.
  TROUPE_TRY(sync());
  const rocksdb::Slice begin(from), stop(to);
  return outcome_of(rocksdb::DeleteFilesInRange(&db_, &family_, &begin, &stop, false));
}

absl::StatusOr<bool> rocksdb_storage::remove_purged() {
  TROUPE_TRY(failure_);
  auto is_done = eraser_->poll();
  if (!absl::IsResourceExhausted(is_done.status())) TROUPE_TRY(outcome_of(is_done.status()));
  return is_done;
}

absl::Status rocksdb_storage::reset(const log_tail& to) {
  TROUPE_TRY(failure_);
  rocksdb::WriteBatch changes;
  changes.DeleteRange(&family_, batch_key({}), end_of_batches());
  state_record next = state_;
  next.purged = to;
  next.shortened = number_ + 1;
  TROUPE_TRY(write_state(next, std::move(changes)));
  tail_ = to;
  runs_.clear();
  recent_.clear();
  return sync();
}

byte_count rocksdb_storage::free_beyond(uint64_t kept) const {
  const uint64_t free = free_bytes_at(*db_.GetFileSystem(), path_);
  return free == UINT64_MAX ? no_bound : byte_count(free - std::min(free, kept));
}

absl::StatusOr<std::vector<batch_ptr>> rocksdb_storage::read(log_index from, byte_count most) {
  TROUPE_TRY(check_in_log(purged(), tail_, from));
  std::vector<batch_ptr> found;
  byte_count taken;
  const auto take = [&](const batch_ptr& b) {
    taken += b->size().value;
    if (!found.empty() && taken > most) return false;
    found.push_back(b);
    return true;
  };
  if (from >= recent_.first()) {
    for (auto at = recent_.find(from); at != recent_.end() && take(*at); ++at) continue;
    return found;
  }
  const auto read = scan(from, [&](const batch_record& r) { return take(r.batch); });
  if (absl::IsFailedPrecondition(read)) return absl::DataLossError(read.message());
  TROUPE_TRY(read);
  return found;
}

}  // namespace troupe::storage
