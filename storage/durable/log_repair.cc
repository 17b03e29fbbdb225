#include "storage/durable/log_repair.h"

#include <algorithm>
#include <map>
#include <utility>

#include <absl/strings/str_cat.h>

#include "proto/trace.h"
#include "storage/append_check.h"
#include "storage/durable/aside_names.h"
#include "storage/env/files.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

constexpr const char* unfinished_copy = "copy.new";

bool by_last(const log_tail& a, const log_tail& b) { return a.last < b.last; }

// Null when the first batch is corrupt or there is none.
batch_ptr first_batch(const file_content& segment) {
  return batch_at(segment.from(segment_header::block_size)).value_or(nullptr);
}

class examination {
 public:
  examination(env& files, const std::string& log_dir, const identity& owner,
              const known_of_log& elsewhere)
      : files_(files), dir_(log_dir), owner_(owner), elsewhere_(elsewhere) {}

  // Reads all segments that count, oldest first.
  absl::StatusOr<std::optional<log_damage>> run() && {
    TROUPE_TRY(list());
    for (const uint64_t sequence : sequences_) TROUPE_TRY(look_at(sequence));
    if (!damage_) return std::nullopt;
    damage_->later.assign(std::ranges::upper_bound(sequences_, damage_->header.sequence),
                          sequences_.end());
    auto& lost = damage_->lost;
    lost.last = std::max({end_.last, elsewhere_.noted.durable, elsewhere_.covered});
    if (max_hidden_entries_ != 0 && !elsewhere_.noted.is_exact) {
      const auto index = std::max(end_.last.index, lost.last.index).value + max_hidden_entries_;
      lost.last = {std::max(lost.last.leader, elsewhere_.voted), log_index(index)};
      lost.where += "; the end of the log is unreadable, so how far it went is an upper bound";
    }
    return std::move(damage_);
  }

 private:
  std::string path_of(uint64_t sequence) const { return segment_path(dir_, sequence); }

  // Lists the segments from the newest one that starts the log on; older ones are void.
  absl::Status list() {
    TROUPE_TRY_LET(sequences_, list_segments(files_, dir_));
    for (size_t i = sequences_.size(); i-- > 0;) {
      TROUPE_TRY_LET(const auto header, header_of(sequences_[i]));
      headers_[sequences_[i]] = header;
      if (!header || !header->starts_log) continue;
      sequences_.erase(sequences_.begin(), sequences_.begin() + static_cast<ptrdiff_t>(i));
      break;
    }
    if (sequences_.empty()) return absl::DataLossError(absl::StrCat(dir_, ": the log is missing"));
    return absl::OkStatus();
  }

  // Nothing when the header is corrupt; an error when it is intact but from another log.
  absl::StatusOr<std::optional<segment_header>> header_of(uint64_t sequence) {
    TROUPE_TRY_LET(auto from, files_.open(path_of(sequence), open_mode::existing));
    TROUPE_TRY_LET(const auto content, file_content::read(*from, 0, segment_header::block_size));
    const auto header = decode_header(content);
    if (absl::IsUnimplemented(header.status())) return header.status();
    if (!header.ok() || header->sequence != sequence) return std::nullopt;
    if (header->node != owner_.node || header->incarnation != owner_.incarnation)
      return absl::DataLossError(
          absl::StrCat(path_of(sequence), ": comes from another data directory"));
    return *header;
  }

  absl::Status look_at(uint64_t sequence) {
    const auto& header = headers_.at(sequence);
    const bool first = sequence == sequences_.front();
    TROUPE_TRY_LET(auto content, file_content::read_all(files_, path_of(sequence)));
    const segment_header place{.incarnation = owner_.incarnation, .sequence = sequence};
    auto wrong = begins_wrong(sequence, header, first);
    // A corrupt header may have made the older segments void. It did not if this is segment 1 or
    // continues the one before it. With a snapshot that does not matter: the log is joined to the
    // snapshot, whatever the older segments hold (actors/protocol/log/log_join.h).
    const bool known =
        header || elsewhere_.covered || (first ? sequence == 1 : continues(content, place));
    if (!known) return wrong;
    if (header) end_ = std::max(end_, header->previous, by_last);
    uint64_t offset = 0;
    if (!damage_ && wrong.ok()) {
      TROUPE_TRY_LET(const auto scanned, scan(content, *header));
      end_ = scanned.tail;
      if (scanned.damage.ok()) return absl::OkStatus();
      wrong = scanned.damage;
      offset = scanned.end;
    }
    const uint64_t seen = std::max(offset, segment_header::block_size);
    const auto readable = last_readable(content, place, seen);
    end_ = std::max(end_, readable.tail, by_last);
    // The header of a later segment shows where this one ended.
    max_hidden_entries_ = (header ? 0 : max_hidden_entries_) + readable.max_hidden_entries;
    if (damage_) return absl::OkStatus();
    const bool all_lost = first && seen == segment_header::block_size;
    lost_entries lost{
        {}, std::string(wrong.message()), all_lost ? beginning_of(content, place) : 0};
    const auto kept =
        offset != 0 ? *header : segment_header{owner_.node, owner_.incarnation, sequence};
    damage_ = {std::move(lost), kept, offset, first, std::move(content)};
    return absl::OkStatus();
  }

  // The checksum of the log's first batch, read from that batch, the mark after it or the batch
  // after it; 0 when none is readable.
  static uint64_t beginning_of(const file_content& content, const segment_header& place) {
    if (const auto first = first_batch(content))
      return first->first_index() == log_index(1) ? first->checksum() : 0;
    const auto m = find_mark(place, content, segment_header::block_size);
    uint64_t found = m && m->tail.last.index == log_index(1) ? m->tail.checksum : 0;
    for (const auto& piece : content.pieces_from(segment_header::block_size))
      visit_readable(piece, place, [&](uint64_t, const batch_ptr& b) {
        if (b->first_index() == log_index(2)) found = b->previous_checksum();
      });
    return found;
  }

  absl::StatusOr<scan_result> scan(const file_content& content,
                                   const segment_header& header) const {
    return scan_segment(path_of(header.sequence), content, header,
                        header.sequence == sequences_.back(), elsewhere_.noted,
                        [](uint64_t, const batch_ptr&) {});
  }

  // Whether the content after a corrupt header continues the log.
  bool continues(const file_content& content, const segment_header& place) const {
    if (holds_nothing(content)) return true;
    const auto rest = content.from(segment_header::block_size);
    if (const auto m = decode_mark(place, segment_header::block_size, rest)) return m->tail == end_;
    const auto first = first_batch(content);
    return first && check_follows(end_, *first).ok();
  }

  absl::Status begins_wrong(uint64_t sequence, const std::optional<segment_header>& header,
                            bool first) const {
    const auto at = [&](const char* what) {
      return absl::DataLossError(absl::StrCat(path_of(sequence), " at offset 0: ", what));
    };
    if (!header) return at("segment header is corrupt");
    if (first) return absl::OkStatus();
    const auto before = *std::prev(std::ranges::lower_bound(sequences_, sequence));
    if (before + 1 != sequence) return at("the segment before it is missing");
    if (header->previous != end_) return at("it does not continue the segment before it");
    return absl::OkStatus();
  }

  env& files_;
  const std::string dir_;
  const identity owner_;
  const known_of_log elsewhere_;
  std::vector<uint64_t> sequences_;
  std::map<uint64_t, std::optional<segment_header>> headers_;  // by sequence
  log_tail end_;                                               // the readable end of the log
  uint64_t max_hidden_entries_ = 0;                            // after it
  std::optional<log_damage> damage_;
};

// Writes `bytes`, then zeros up to `size`.
absl::Status write_file(env& files, const std::string& path, std::string_view bytes,
                        uint64_t size) {
  TROUPE_TRY_LET(auto to, files.open(path, open_mode::create));
  TROUPE_TRY(to->write(0, bytes));
  TROUPE_TRY(to->truncate(size));
  return to->sync();
}

// Writes the file that name_copy() then names. Zeros at the end take no space.
absl::Status write_copy(env& files, const std::string& dir, std::string_view content) {
  const auto unfinished = absl::StrCat(dir, "/", unfinished_copy);
  TROUPE_TRY(remove_if_there(files, unfinished));
  const auto written = content.substr(0, content.find_last_not_of('\0') + 1);
  auto copied = write_file(files, unfinished, written, content.size());
  if (!copied.ok()) TROUPE_TRY(remove_if_there(files, unfinished));
  return copied;
}

absl::Status name_copy(env& files, const std::string& dir, const std::string& path) {
  TROUPE_TRY(files.rename(absl::StrCat(dir, "/", unfinished_copy), path));
  return files.sync_dir(dir);
}

absl::StatusOr<std::string> free_path(env& files, const std::string& dir,
                                      const aside_origin& origin) {
  TROUPE_TRY_LET(const auto names, files.list(dir));
  return absl::StrCat(dir, "/", aside_name(origin, names));
}

absl::Status quarantine(env& files, const std::string& dir, uint64_t sequence) {
  const auto path = segment_path(dir, sequence);
  TROUPE_TRY_LET(const auto to, free_path(files, dir, {sequence}));
  TROUPE_EVENT(warn) << "quarantining " << path;
  TROUPE_TRY(files.rename(path, to));
  return files.sync_dir(dir);
}

// Whether an earlier try already made this copy.
absl::StatusOr<bool> has_copy(env& files, const std::string& dir, const aside_origin& origin,
                              std::string_view content) {
  TROUPE_TRY_LET(const auto names, files.list(dir));
  for (const auto& name : names) {
    if (parse_aside_name(name) != origin) continue;
    auto from = files.open(absl::StrCat(dir, "/", name), open_mode::existing);
    const auto bytes = from.ok() ? (*from)->read(0, content.size() + 1) : from.status();
    if (bytes.ok() && *bytes == content) return true;
  }
  return false;
}

// The bytes from `begin` to `end`, with zeros for the unreadable ones.
std::string with_zeros(const file_content& content, uint64_t begin, uint64_t end) {
  std::string bytes(end - std::min(begin, end), '\0');
  for (const auto& piece : content.pieces_from(begin))
    if (piece.offset < end) piece.bytes.copy(&bytes[piece.offset - begin], end - piece.offset);
  return bytes;
}

// Copies the segment from the corruption on. Only intact batches are taken from the copy.
absl::Status keep_copy(env& files, const std::string& dir, const log_damage& at) {
  const aside_origin origin{at.header.sequence, at.offset};
  const auto rest = with_zeros(at.content, at.offset, at.content.end());
  TROUPE_TRY_LET(const bool there, has_copy(files, dir, origin, rest));
  if (there) return absl::OkStatus();
  TROUPE_TRY(write_copy(files, dir, rest));
  TROUPE_TRY_LET(const auto path, free_path(files, dir, origin));
  return name_copy(files, dir, path);
}

// The newest goes first, so that after a crash the log is still corrupt at the same place.
absl::Status quarantine_later(env& files, const std::string& dir, const log_damage& at) {
  for (auto s = at.later.rbegin(); s != at.later.rend(); ++s)
    TROUPE_TRY(quarantine(files, dir, *s));
  return absl::OkStatus();
}

absl::Status cut_in_place(env& files, const std::string& dir, const log_damage& at) {
  TROUPE_TRY(keep_copy(files, dir, at));
  TROUPE_TRY(quarantine_later(files, dir, at));
  TROUPE_TRY_LET(auto from, files.open(segment_path(dir, at.header.sequence), open_mode::existing));
  TROUPE_TRY(from->truncate(std::max(at.offset, segment_header::block_size)));
  TROUPE_TRY(from->sync());
  if (at.offset != 0) return absl::OkStatus();
  TROUPE_TRY(from->write(0, encode_header(at.header)));
  return from->sync();
}

// A block that is unreadable now may be readable later, and no other node may have its entries. No
// copy can hold it, so the file itself is quarantined, and a copy of its beginning takes its name.
// A hard link lets the log have that segment at every moment.
absl::Status cut_a_copy(env& files, const std::string& dir, const log_damage& at) {
  const auto path = segment_path(dir, at.header.sequence);
  const auto batches = with_zeros(at.content, segment_header::block_size, at.offset);
  TROUPE_TRY(write_copy(files, dir, encode_header(at.header) + batches));
  TROUPE_TRY_LET(const auto second_name, free_path(files, dir, {at.header.sequence}));
  const auto linked = files.link(path, second_name);
  if (absl::IsUnimplemented(linked) || absl::IsPermissionDenied(linked)) {
    TROUPE_EVENT(warn) << linked.message() << "; the unreadable blocks are given up";
    TROUPE_TRY(files.remove(absl::StrCat(dir, "/", unfinished_copy)));
    return cut_in_place(files, dir, at);
  }
  TROUPE_TRY(linked);
  TROUPE_TRY(files.sync_dir(dir));
  TROUPE_TRY(quarantine_later(files, dir, at));
  return name_copy(files, dir, path);
}

}  // namespace

absl::StatusOr<std::optional<log_damage>> find_damage(env& files, const std::string& log_dir,
                                                      const identity& owner,
                                                      const known_of_log& known) {
  return examination(files, log_dir, owner, known).run();
}

absl::Status cut_damage(env& files, const std::string& log_dir, const log_damage& at) {
  if (at.offset == 0 && !at.first) {
    TROUPE_TRY(quarantine_later(files, log_dir, at));
    return quarantine(files, log_dir, at.header.sequence);
  }
  TROUPE_EVENT(warn) << "cuts " << segment_path(log_dir, at.header.sequence) << " at offset "
                     << at.offset;
  if (at.content.unreadable().empty()) return cut_in_place(files, log_dir, at);
  return cut_a_copy(files, log_dir, at);
}

}  // namespace troupe::storage
