#include "storage/durable/vote_file.h"

#include <absl/strings/str_cat.h>

#include "proto/trace.h"
#include "storage/env/bad_blocks.h"
#include "storage/env/file_content.h"
#include "storage/number_note.h"
#include "storage/raw_bytes.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

constexpr uint64_t vote_magic = 0x4f56'4550'554f'5254;  // "TROUPEVO"
constexpr uint32_t vote_format = 1;
constexpr uint64_t slot_distance = 4096;

struct slot_bytes {
  uint64_t magic;
  uint32_t version;
  uint32_t flags;
  identity owner;
  uint64_t sequence;
  leader_id leader;
  uint64_t checksum;  // XXH3-64 of all bytes before it
};
static_assert(sizeof(slot_bytes) == 64);

constexpr uint32_t note_version = 2;
constexpr uint64_t end_magic = 0x4e45'4550'554f'5254;  // "TROUPEEN"
constexpr uint64_t end_offset = 2 * slot_distance;

// All of it is in one sector.
struct end_bytes {
  uint64_t magic;
  uint32_t version;
  uint32_t flags;  // none yet
  identity owner;
  log_id end;
  uint64_t first;
  uint64_t checksum;  // XXH3-64 of all bytes before it
};
static_assert(sizeof(end_bytes) == 72);

constexpr uint64_t commit_offset = end_offset + sizeof(end_bytes);
constexpr uint64_t lease_offset = commit_offset + note_size;
constexpr uint64_t vote_file_size = lease_offset + note_size;

constexpr uint32_t committed_flag = 1;
constexpr uint32_t joined_flag = 2;

vote slot_vote(const slot_bytes& b) { return {b.leader, (b.flags & committed_flag) != 0}; }

absl::StatusOr<slot_bytes> decode_slot(const std::string& path, const file_content& content,
                                       int number, const identity& owner) {
  const uint64_t offset = number * slot_distance;
  const auto b = raw_from<slot_bytes>(content.from(offset));
  const std::string where = absl::StrCat(path, " at offset ", offset, ": ");
  if (!content.is_readable(offset, sizeof b))
    return absl::DataLossError(where + "the vote cannot be read");
  if (!is_intact(b, vote_magic)) return absl::DataLossError(where + "the vote is corrupt");
  if (b.version != vote_format || (b.flags & ~(committed_flag | joined_flag)) != 0)
    return absl::UnimplementedError(absl::StrCat(where, "unknown version ", b.version, " (flags ",
                                                 b.flags, "): a newer Troupe wrote it"));
  if (b.owner != owner)
    return absl::DataLossError(where + "the vote comes from another data directory");
  return b;
}

// Without a valid note, recovery relies on the marks in the log.
log_note decode_log_note(const file_content& content, const identity& owner) {
  const auto b = raw_from<end_bytes>(content.from(end_offset));
  const bool known =
      is_intact(b, end_magic) && b.version == note_version && b.flags == 0 && b.owner == owner;
  return known ? log_note{b.end, b.first} : log_note{};
}

}  // namespace

vote_file::vote_file(std::unique_ptr<file> file, const identity& owner)
    : file_(std::move(file)), owner_(owner) {}

absl::StatusOr<std::unique_ptr<vote_file>> vote_file::create(env& files, const std::string& dir,
                                                             const identity& owner) {
  TROUPE_TRY_LET(auto file, files.open(dir + "/" + vote_file_name, open_mode::create));
  TROUPE_TRY(file->allocate(vote_file_size));
  auto made = std::unique_ptr<vote_file>(new vote_file(std::move(file), owner));
  TROUPE_TRY(made->write_slot(0));
  TROUPE_TRY(made->write_slot(1));
  // Later the file does not grow any more: votes are saved on a full disk, too.
  TROUPE_TRY(made->file_->write(end_offset, std::string(sizeof(end_bytes) + 2 * note_size, '\0')));
  TROUPE_TRY(made->file_->sync());
  return made;
}

absl::StatusOr<std::unique_ptr<vote_file>> vote_file::open(env& files, const std::string& dir,
                                                           const identity& owner) {
  const std::string path = dir + "/" + vote_file_name;
  auto file = files.open(path, open_mode::existing);
  if (absl::IsNotFound(file.status()))
    return absl::DataLossError(absl::StrCat(path, ": the vote is missing"));
  TROUPE_TRY(file.status());
  TROUPE_TRY((*file)->discard_cache());
  auto found = std::unique_ptr<vote_file>(new vote_file(*std::move(file), owner));
  TROUPE_TRY_LET(const auto content, file_content::read(*found->file_, 0, vote_file_size));
  const absl::StatusOr<slot_bytes> slots[] = {decode_slot(path, content, 0, owner),
                                              decode_slot(path, content, 1, owner)};
  for (const auto& s : slots)
    if (!s.ok() && !absl::IsDataLoss(s.status())) return s.status();
  if (!slots[0].ok() && !slots[1].ok())
    return content.is_readable(0, end_offset) ? slots[0].status()
                                              : no_readable_copy(path, "the vote");
  for (const auto& s : slots)
    if (!s.ok()) {
      TROUPE_EVENT(warn) << "repairing from its copy: " << s.status().message();
      found->repaired_ = std::string(s.status().message());
    }
  const int newest =
      !slots[0].ok() || (slots[1].ok() && slots[1]->sequence > slots[0]->sequence) ? 1 : 0;
  found->saved_ = slot_vote(*slots[newest]);
  found->joined_ = (slots[newest]->flags & joined_flag) != 0;
  found->sequence_ = slots[newest]->sequence;
  // What was found may only be in the kernel's cache, even as pages whose sync has failed. Make it
  // durable before overwriting the other slot, which may hold the only durable vote.
  TROUPE_TRY(found->write_slot(newest));
  // Unreadable notes are cleared: they could be readable later, and outdated by then.
  std::string note(content.from(end_offset).substr(0, sizeof(end_bytes)));
  if (!content.is_readable(end_offset, sizeof(end_bytes)))
    note.assign(content.end() - end_offset, '\0');
  found->file_->uncache(end_offset, note.size());
  TROUPE_TRY(found->write(end_offset, note));
  TROUPE_TRY(found->file_->sync());
  TROUPE_TRY(found->write_slot(1 - newest));
  TROUPE_TRY(found->file_->sync());
  const auto number = [&](note_kind kind, uint64_t offset) {
    return decode_note(kind, owner.incarnation, content.from(offset).substr(0, note_size));
  };
  found->note_ = decode_log_note(content, owner);
  found->committed_ = log_index(number(note_kind::committed, commit_offset));
  found->lease_ = duration(number(note_kind::lease, lease_offset));
  return found;
}

absl::StatusOr<log_note> read_log_note(env& files, const std::string& dir, const identity& owner) {
  auto from = files.open(dir + "/" + vote_file_name, open_mode::existing);
  if (absl::IsNotFound(from.status())) return log_note{};
  TROUPE_TRY(from.status());
  TROUPE_TRY_LET(const auto content, file_content::read(**from, end_offset, sizeof(end_bytes)));
  return decode_log_note(content, owner);
}

absl::Status vote_file::note(const log_note& log) {
  if (log == note_) return absl::OkStatus();
  note_ = log;
  const end_bytes b{end_magic, note_version, 0, owner_, log.end, log.first};
  return write(end_offset, bytes_of(with_checksum(b)));
}

absl::Status vote_file::forget_note() {
  if (note_ == log_note{}) return absl::OkStatus();
  TROUPE_TRY(note({}));
  return file_->sync();
}

absl::Status vote_file::note_committed(log_index last) {
  committed_ = last;
  return write(commit_offset, encode_note(note_kind::committed, owner_.incarnation, last.value));
}

absl::Status vote_file::save_lease(duration lease) {
  lease_ = lease;
  TROUPE_TRY(write(lease_offset, encode_note(note_kind::lease, owner_.incarnation, lease.count())));
  return file_->sync();
}

absl::Status vote_file::save(const vote& v, bool joined) {
  saved_ = v;
  joined_ = joined;
  ++sequence_;
  TROUPE_TRY(write_slot(0));
  TROUPE_TRY(file_->sync());
  TROUPE_TRY(write_slot(1));
  return file_->sync();
}

absl::Status vote_file::scrub() {
  file_->uncache(0, 2 * slot_distance);
  TROUPE_TRY_LET(const auto content, file_content::read(*file_, 0, end_offset));
  for (const int number : {0, 1}) {
    const auto found = decode_slot(file_->path(), content, number, owner_);
    const bool good = found.ok() && found->sequence == sequence_ && slot_vote(*found) == saved_;
    if (good) continue;
    if (!found.ok() && !absl::IsDataLoss(found.status())) return found.status();
    TROUPE_EVENT(warn) << "repairing from memory: " << file_->path() << ", slot " << number;
    TROUPE_TRY(write_slot(number));
    TROUPE_TRY(file_->sync());
  }
  return absl::OkStatus();
}

absl::Status vote_file::write_slot(int number) {
  const uint32_t flags = (saved_.committed ? committed_flag : 0) | (joined_ ? joined_flag : 0);
  const slot_bytes b{vote_magic, vote_format, flags, owner_, sequence_, saved_.leader};
  return write(number * slot_distance, bytes_of(with_checksum(b)));
}

// A slot has a block of its own, and the notes may be lost.
absl::Status vote_file::write(uint64_t offset, std::string_view bytes) {
  return write_over_bad_blocks(*file_, offset, bytes);
}

}  // namespace troupe::storage
