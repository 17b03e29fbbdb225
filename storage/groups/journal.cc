// The journal's side towards files. journal_commit.cc has its side towards the disk.
#include "storage/groups/journal.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include <absl/strings/str_cat.h>

#include "storage/env/bad_blocks.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

journal_record void_of(std::string_view name) { return {journal_record::kind::voids, name, 0, {}}; }

void replay(const journal_record& record, pending_files& onto) {
  if (record.what != journal_record::kind::voids)
    return onto.apply(onto.find_or_add(record.path), record);
  for (const auto& f : onto.below(record.path)) onto.drop(f);
}

absl::Status cut_to(file& real, uint64_t size) {
  TROUPE_TRY_LET(const auto now, real.size());
  return real.truncate(std::min(now, size));
}

absl::Status lost_its_name(const std::string& path) {
  return absl::FailedPreconditionError(path + ": it was removed or renamed while it was open");
}

}  // namespace

journal::journal(env& files, std::string root, block_ring ring, pending_files pending,
                 bool has_records, byte_count large_append)
    : files_(files),
      root_(std::move(root)),
      shape_(ring.header()),
      large_append_(large_append),
      ring_(std::move(ring)),
      pending_(std::move(pending)),
      ring_free_(ring_.free()),
      has_records_(has_records) {
  if (has_records) truncated_ = 0;
}

absl::StatusOr<std::unique_ptr<journal>> journal::open(env& files, ring_file ring,
                                                       const std::string& root,
                                                       byte_count large_append) {
  pending_files pending;
  bool has_records = false;
  const auto load = [&](std::string_view payload) {
    has_records = has_records || !payload.empty();
    return decode_records(payload, [&](const journal_record& r) { replay(r, pending); });
  };
  TROUPE_TRY_LET(auto blocks, block_ring::recover(std::move(ring), load));
  pending.prune();
  auto opened = std::unique_ptr<journal>(
      new journal(files, root, std::move(blocks), std::move(pending), has_records, large_append));
  opened->look_at_disk();
  TROUPE_TRY(opened->find_real_files());
  return opened;
}

// A file is missing if the process ended between its removal and the commit of its void.
absl::Status journal::find_real_files() {
  std::vector<std::string> missing;
  std::set<std::string> dirs;
  for (const auto& f : pending_.dirty()) {
    const auto path = path_of(*f);
    const auto real = files_.open(path, open_mode::reading);
    if (absl::IsNotFound(real.status())) {
      missing.push_back(f->name);
      dirs.insert(path.substr(0, path.rfind('/')));
      pending_.drop(f);
      continue;
    }
    TROUPE_TRY(real.status());
    TROUPE_TRY_LET(const auto size, (*real)->size());
    f->size = f->active.size_over(size);
    f->may_have_lost_pages = true;
  }
  // A power cut must not bring a file back without its records.
  for (const auto& dir : dirs)
    if (auto synced = files_.sync_dir(dir); !absl::IsNotFound(synced)) TROUPE_TRY(synced);
  uint64_t bytes = 0;
  for (const auto& name : missing) bytes += void_of(name).size();
  if (!ring_takes(bytes)) TROUPE_TRY(checkpoint());
  for (const auto& name : missing) push(void_of(name));
  return ring_takes(0) ? commit() : absl::OkStatus();
}

// -- files ----------------------------------------------------------------------------------------

absl::StatusOr<pending_ptr> journal::attach(const std::string& name) {
  std::unique_lock state(mutex_);
  auto found = pending_.find(name);
  if (!found) {
    state.unlock();
    TROUPE_TRY_LET(const auto real, files_.open(root_ + "/" + name, open_mode::reading));
    TROUPE_TRY_LET(const auto size, real->size());
    state.lock();
    found = pending_.find_or_add(name);
    found->size = size;
  }
  ++found->handles;
  return found;
}

void journal::detach(const pending_ptr& which) {
  const lock state(mutex_);
  --which->handles;
  pending_.release(which);
}

absl::Status journal::write(const pending_ptr& to, uint64_t offset, std::string_view bytes) {
  if (bytes.size() < large_append_.value) return add_write(to, offset, bytes);
  if (offset == to->size) {
    TROUPE_TRY_LET(const bool is_written, append_directly(*to, bytes));
    return is_written ? absl::OkStatus() : add_write(to, offset, bytes);
  }
  // Opening a log writes its end again. That may be a direct append which only the cache has.
  TROUPE_TRY(discard_cache(*to));
  TROUPE_TRY(add_write(to, offset, bytes));
  return commit();
}

// False: the bytes must go through the journal. The replay of a truncation would cut them off, and
// a disk that is nearly full needs its space for the next checkpoint.
absl::StatusOr<bool> journal::append_directly(pending_file& to, std::string_view bytes) {
  if (const lock state(mutex_); truncated_ || to.gone) return false;
  if (const auto disk = measure(); disk.full || disk.free < bytes.size() + shape_.capacity())
    return false;
  TROUPE_TRY(commit());
  const lock disk(to.on_disk);
  auto written =
      change_real_file(to, [&](file& real) { return write_over_bad_blocks(real, to.size, bytes); });
  if (absl::IsResourceExhausted(written)) {
    TROUPE_TRY(outcome_of(change_real_file(to, [&](file& real) { return cut_to(real, to.size); })));
    return false;
  }
  TROUPE_TRY(written);
  const lock state(mutex_);
  to.size += bytes.size();
  return true;
}

absl::Status journal::discard_cache(pending_file& of) {
  const lock disk(of.on_disk);
  of.may_have_lost_pages = true;
  return change_real_file(of, [](file&) { return absl::OkStatus(); });
}

absl::Status journal::add_write(const pending_ptr& to, uint64_t offset, std::string_view bytes) {
  // Opening a log writes its vote and its end again, which must work even if the journal is full.
  const auto is_there = [&](uint64_t at, std::string_view wanted) {
    return read(to, at, wanted.size()).value_or("") == wanted;
  };
  // One group must not take the reserve of all.
  if (bytes.size() > shape_.capacity() / 4 && bytes.size() > measure().free) {
    if (is_there(offset, bytes)) return absl::OkStatus();
    return absl::ResourceExhaustedError(absl::StrCat("write ", path_of(*to), ": the disk is full"));
  }
  const uint64_t most = std::min(shape_.capacity() / 32, MiB(1).value);
  for (uint64_t done = 0; done < bytes.size(); done += most) {
    const auto piece = bytes.substr(done, most);
    auto added = add(to, {journal_record::kind::write, to->name, offset + done, piece});
    if (absl::IsResourceExhausted(added) && is_there(offset + done, piece)) continue;
    TROUPE_TRY(added);
  }
  return absl::OkStatus();
}

absl::Status journal::truncate(const pending_ptr& which, uint64_t size) {
  if (size == which->size) return absl::OkStatus();
  // What is cut off may be a direct append whose sync has failed.
  {
    const lock disk(which->on_disk);
    which->may_have_lost_pages = true;
  }
  return add(which, {journal_record::kind::truncate, which->name, size, {}});
}

absl::Status journal::add(const pending_ptr& to, const journal_record& change) {
  for (;;) {
    {
      const lock state(mutex_);
      TROUPE_TRY(failure_);
      if (to->gone) return lost_its_name(path_of(*to));
      if (records_.size() < shape_.capacity() / 16 && ring_takes(change.size())) {
        push(change);
        pending_.apply(to, change);
        return absl::OkStatus();
      }
    }
    TROUPE_TRY(make_space(change.size()));
  }
}

void journal::push(const journal_record& record) {
  encode_record(record, records_);
  ++position_;
  if (record.what == journal_record::kind::truncate) truncated_ = position_;
  has_records_ = true;
}

// A checkpoint may write to the real file meanwhile, but only bytes that the changes hide.
absl::StatusOr<std::string> journal::read(const pending_ptr& from, uint64_t offset, uint64_t length,
                                          cache_use cache) {
  if (offset >= from->size) return std::string();
  length = std::min(length, from->size - offset);
  overlay changes;
  {
    const lock state(mutex_);
    if (from->gone) return lost_its_name(path_of(*from));
    changes = from->frozen.slice(offset, offset + length);
    changes.absorb(from->active.slice(offset, offset + length));
  }
  std::string bytes;
  if (!changes.hides(offset, offset + length)) {
    TROUPE_TRY_LET(const auto real, files_.open(path_of(*from), open_mode::reading));
    if (cache == cache_use::bypass) {
      TROUPE_TRY_LET(bytes, real->read_uncached(offset, length));
    } else {
      TROUPE_TRY(real->read_into(bytes, offset, length));
    }
  }
  bytes.resize(length);
  changes.paint(offset, bytes);
  return bytes;
}

// -- names ----------------------------------------------------------------------------------------

absl::Status journal::settle(const pending_ptr& which) {
  TROUPE_TRY(commit());
  const lock disk(which->on_disk);
  overlay changes;
  {
    const lock state(mutex_);
    changes = which->frozen;
    changes.absorb(which->active);
  }
  return write_back(*which, changes);
}

// Voids may use the ring's margin: removing files is the way out of a full disk.
absl::Status journal::make_space_for_void(std::string_view name) {
  auto made = make_space(void_of(name).size());
  const lock state(mutex_);
  TROUPE_TRY(failure_);
  const uint64_t needed = shape_.block_size(records_.size() + void_of(name).size());
  return needed + shape_.block_size(0) <= ring_free_ ? absl::OkStatus() : made;
}

absl::Status journal::retire(const pending_ptr& which, absl::FunctionRef<absl::Status()> unlink) {
  TROUPE_TRY(make_space_for_void(which->name));
  // No checkpoint may pass over the file while a power cut can still bring its name back.
  const lock disk(which->on_disk);
  TROUPE_TRY(unlink());
  const lock state(mutex_);
  pending_.drop(which);
  push(void_of(which->name));
  return absl::OkStatus();
}

absl::Status journal::forget(const std::string& name) {
  TROUPE_TRY(make_space_for_void(name));
  std::unique_lock state(mutex_);
  push(void_of(name));
  const auto voided = pending_.below(name);
  state.unlock();
  for (const auto& f : voided) {
    const lock disk(f->on_disk);
    const lock again(mutex_);
    // A checkpoint may have released it, and then has nothing more to write.
    if (pending_.find(f->name) == f) pending_.drop(f);
  }
  return commit();
}

}  // namespace troupe::storage
