#include "storage/rocksdb/sync_mark.h"

#include <absl/strings/str_cat.h>

#include "storage/number_note.h"
#include "storage/raw_bytes.h"
#include "storage/rocksdb/rocksdb_status.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

constexpr uint64_t mark_magic = 0x4b4d'4550'554f'5254;  // "TROUPEMK"

struct mark_bytes {
  uint64_t magic;
  uint64_t incarnation;
  uint64_t number;
  uint64_t tail;
  uint64_t checksum;  // XXH3-64 of all bytes before it
};
static_assert(sizeof(mark_bytes) == 40);

constexpr uint64_t commit_offset = sizeof(mark_bytes);
constexpr uint64_t lease_offset = commit_offset + note_size;

std::string encode_mark(uint64_t incarnation, uint64_t number, log_index tail) {
  const mark_bytes b{mark_magic, incarnation, number, tail.value};
  return std::string(bytes_of(with_checksum(b)));
}

std::string dir_of(const std::string& path) { return path.substr(0, path.rfind('/')); }

}  // namespace

sync_mark::sync_mark(std::string path, std::unique_ptr<rocksdb::FSRandomRWFile> file)
    : path_(std::move(path)), file_(std::move(file)) {}

absl::StatusOr<std::unique_ptr<sync_mark>> sync_mark::create(rocksdb::FileSystem& files,
                                                             const std::string& path,
                                                             uint64_t incarnation) {
  constexpr bool synced = true;
  TROUPE_TRY(status_of(
      rocksdb::WriteStringToFile(&files, encode_mark(incarnation, 0, {}), path, synced), path));
  std::unique_ptr<rocksdb::FSDirectory> dir;
  TROUPE_TRY(status_of(files.NewDirectory(dir_of(path), {}, &dir, nullptr), path));
  TROUPE_TRY(status_of(dir->Fsync({}, nullptr), path));
  return open(files, path);
}

absl::StatusOr<std::unique_ptr<sync_mark>> sync_mark::open(rocksdb::FileSystem& files,
                                                           const std::string& path) {
  if (const auto found = files.FileExists(path, {}, nullptr); found.IsNotFound())
    return absl::NotFoundError(absl::StrCat(path, ": it is missing"));
  std::unique_ptr<rocksdb::FSRandomRWFile> file;
  TROUPE_TRY(status_of(files.NewRandomRWFile(path, {}, &file, nullptr), path));
  char room[sizeof(mark_bytes)];
  rocksdb::Slice bytes;
  TROUPE_TRY(status_of(file->Read(0, sizeof room, {}, &bytes, room, nullptr), path));
  const auto b = raw_from<mark_bytes>(bytes.ToStringView());
  if (!is_intact(b, mark_magic))
    return absl::DataLossError(absl::StrCat(path, " at offset 0: the mark is corrupt"));
  auto mark = std::unique_ptr<sync_mark>(new sync_mark(path, std::move(file)));
  mark->incarnation_ = b.incarnation;
  mark->number_ = b.number;
  mark->tail_ = log_index(b.tail);
  TROUPE_TRY(
      status_of(mark->file_->Read(commit_offset, note_size, {}, &bytes, room, nullptr), path));
  mark->committed_ =
      log_index(decode_note(note_kind::committed, b.incarnation, bytes.ToStringView()));
  TROUPE_TRY(
      status_of(mark->file_->Read(lease_offset, note_size, {}, &bytes, room, nullptr), path));
  mark->lease_ = duration(decode_note(note_kind::lease, b.incarnation, bytes.ToStringView()));
  return mark;
}

absl::Status sync_mark::move_to(uint64_t number, log_index tail) {
  number_ = number;
  tail_ = tail;
  return status_of(file_->Write(0, encode_mark(incarnation_, number, tail), {}, nullptr), path_);
}

absl::Status sync_mark::note_committed(log_index last) {
  committed_ = last;
  const auto note = encode_note(note_kind::committed, incarnation_, last.value);
  return status_of(file_->Write(commit_offset, note, {}, nullptr), path_);
}

absl::Status sync_mark::save_lease(duration lease) {
  lease_ = lease;
  const auto note = encode_note(note_kind::lease, incarnation_, lease.count());
  TROUPE_TRY(status_of(file_->Write(lease_offset, note, {}, nullptr), path_));
  return status_of(file_->Sync({}, nullptr), path_);
}

}  // namespace troupe::storage
