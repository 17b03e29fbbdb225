#include "storage/durable/log_repair.h"

#include <algorithm>
#include <optional>
#include <vector>

#include <absl/strings/str_cat.h>

#include "proto/trace.h"
#include "storage/append_check.h"
#include "storage/durable/aside_names.h"
#include "storage/durable/segment_scan.h"
#include "storage/env/files.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

// Where the intact part of a log ends.
struct first_damage {
  uint64_t sequence = 0;  // of the segment
  uint64_t offset = 0;    // nothing counts from there on; 0: not even the header
  bool first = false;     // there is no segment before it
  absl::Status what;
};

constexpr const char* unfinished_copy = "copy.new";

bool by_last(const log_tail& a, const log_tail& b) { return a.last < b.last; }

// True when nothing was ever durable after the header.
bool holds_nothing(std::string_view segment) {
  return segment.size() <= segment_header::block_size ||
         all_zero(segment.substr(segment_header::block_size));
}

// Null when the first batch is corrupt or there is none.
batch_ptr first_batch(std::string_view segment) {
  return batch_at(segment.substr(segment_header::block_size)).value_or(nullptr);
}

class examination {
 public:
  examination(env& files, const std::string& log_dir, const identity& owner,
              const known_of_log& elsewhere)
      : files_(files), dir_(log_dir), owner_(owner), elsewhere_(elsewhere) {}

  // Reads all segments that count, oldest first.
  absl::Status run() {
    TROUPE_TRY(list());
    for (const uint64_t sequence : sequences_) TROUPE_TRY(look_at(sequence));
    return absl::OkStatus();
  }

  const std::optional<first_damage>& damage() const { return damage_; }
  const log_id& last() const { return end_.last; }
  uint64_t began_with() const { return began_with_; }
  const std::vector<uint64_t>& sequences() const { return sequences_; }
  std::string path_of(uint64_t sequence) const { return segment_path(dir_, sequence); }

 private:
  // Lists the segments from the newest one that starts the log on; older ones are void.
  absl::Status list() {
    TROUPE_TRY_LET(sequences_, list_segments(files_, dir_));
    for (size_t i = sequences_.size(); i-- > 0;) {
      TROUPE_TRY_LET(const auto header, header_of(sequences_[i]));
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
    TROUPE_TRY_LET(const auto bytes, from->read(0, segment_header::block_size));
    const auto header = decode_header(bytes);
    if (absl::IsUnimplemented(header.status())) return header.status();
    if (!header.ok() || header->sequence != sequence) return std::nullopt;
    if (header->node != owner_.node || header->incarnation != owner_.incarnation)
      return absl::DataLossError(
          absl::StrCat(path_of(sequence), ": comes from another data directory"));
    return *header;
  }

  absl::Status look_at(uint64_t sequence) {
    TROUPE_TRY_LET(const auto header, header_of(sequence));
    TROUPE_TRY_LET(const auto content, read_file(files_, path_of(sequence)));
    const segment_header place{.incarnation = owner_.incarnation, .sequence = sequence};
    auto wrong = begins_wrong(sequence, header, sequence == sequences_.front());
    // A corrupt header may have made the older segments void. It did not if this is segment 1 or
    // continues the one before it. With a snapshot that does not matter: the log is joined to the
    // snapshot, whatever the older segments hold (actors/log/log_join.h).
    const bool known = header || elsewhere_.covered ||
                       (sequence == sequences_.front() ? sequence == 1 : continues(content, place));
    if (!known) return wrong;
    uint64_t seen = segment_header::block_size;
    if (header) end_ = std::max(end_, header->previous, by_last);
    if (!damage_ && !wrong.ok()) {
      damage_ = {sequence, 0, sequence == sequences_.front(), wrong};
    } else if (!damage_) {
      TROUPE_TRY_LET(seen, scan(sequence, content, *header));
    }
    if (damage_) end_ = std::max(end_, last_readable(content, place, seen), by_last);
    const bool all_lost = damage_ && damage_->first && damage_->sequence == sequence &&
                          seen == segment_header::block_size;
    if (all_lost) began_with_ = beginning_of(content, place);
    return absl::OkStatus();
  }

  // The checksum of the log's first batch, read from that batch, the mark after it or the batch
  // after it; 0 when none is readable.
  static uint64_t beginning_of(std::string_view content, const segment_header& place) {
    if (holds_nothing(content)) return 0;
    if (const auto first = first_batch(content))
      return first->first_index() == log_index(1) ? first->checksum() : 0;
    const auto m = find_mark(place, content, segment_header::block_size);
    uint64_t found = m && m->tail.last.index == log_index(1) ? m->tail.checksum : 0;
    visit_readable(content, place, segment_header::block_size, [&](uint64_t, const batch_ptr& b) {
      if (b->first_index() == log_index(2)) found = b->previous_checksum();
    });
    return found;
  }

  // The offset where the segment ends or the corruption begins.
  absl::StatusOr<uint64_t> scan(uint64_t sequence, std::string_view content,
                                const segment_header& header) {
    const auto nothing = [](uint64_t, const batch_ptr&) {};
    const bool newest = sequence == sequences_.back();
    TROUPE_TRY_LET(const auto scanned, scan_segment(path_of(sequence), content, header, newest,
                                                    elsewhere_.durable, nothing));
    end_ = scanned.tail;
    if (!scanned.damage.ok())
      damage_ = {sequence, scanned.end, sequence == sequences_.front(), scanned.damage};
    return scanned.end;
  }

  // Whether the content after a corrupt header continues the log.
  bool continues(std::string_view content, const segment_header& place) const {
    if (holds_nothing(content)) return true;
    const auto rest = content.substr(segment_header::block_size);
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
  log_tail end_;  // the readable end of the log
  uint64_t began_with_ = 0;
  std::optional<first_damage> damage_;
};

// Writes `bytes`, then zeros up to `size`.
absl::Status write_file(env& files, const std::string& path, std::string_view bytes,
                        uint64_t size) {
  TROUPE_TRY_LET(auto to, files.open(path, open_mode::create));
  TROUPE_TRY(to->write(0, bytes));
  TROUPE_TRY(to->truncate(size));
  return to->sync();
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

// Copies the segment from `offset` on. Zeros at the end take no space, but the copy includes them:
// a batch may end in zeros.
absl::Status keep_copy(env& files, const std::string& dir, uint64_t sequence, uint64_t offset) {
  TROUPE_TRY_LET(auto from, files.open(segment_path(dir, sequence), open_mode::existing));
  TROUPE_TRY_LET(const auto size, from->size());
  TROUPE_TRY_LET(const auto content, from->read(offset, size - offset));
  const std::string_view written(content.data(), content.find_last_not_of('\0') + 1);
  TROUPE_TRY_LET(const bool there, has_copy(files, dir, {sequence, offset}, content));
  if (there) return absl::OkStatus();
  const auto unfinished = absl::StrCat(dir, "/", unfinished_copy);
  TROUPE_TRY(remove_if_there(files, unfinished));
  auto copied = write_file(files, unfinished, written, content.size());
  if (!copied.ok()) TROUPE_TRY(remove_if_there(files, unfinished));
  TROUPE_TRY(copied);
  TROUPE_TRY_LET(const auto path, free_path(files, dir, {sequence, offset}));
  TROUPE_TRY(files.rename(unfinished, path));
  return files.sync_dir(dir);
}

// Also writes `header`, unless it is empty.
absl::Status cut_file(env& files, const std::string& path, uint64_t offset,
                      std::string_view header) {
  TROUPE_EVENT(warn) << "cuts " << path << " at offset " << offset;
  TROUPE_TRY_LET(auto from, files.open(path, open_mode::existing));
  TROUPE_TRY(from->truncate(offset));
  TROUPE_TRY(from->sync());
  if (header.empty()) return absl::OkStatus();
  TROUPE_TRY(from->write(0, header));
  return from->sync();
}

}  // namespace

absl::StatusOr<lost_entries> find_damage(env& files, const std::string& log_dir,
                                         const identity& owner, const known_of_log& known) {
  examination seen(files, log_dir, owner, known);
  TROUPE_TRY(seen.run());
  if (!seen.damage()) return absl::InternalError(absl::StrCat(log_dir, ": nothing is corrupt"));
  return lost_entries{std::max({seen.last(), known.durable, known.covered}),
                      std::string(seen.damage()->what.message()), seen.began_with()};
}

absl::Status cut_damage(env& files, const std::string& log_dir, const identity& owner,
                        const known_of_log& known) {
  examination seen(files, log_dir, owner, known);
  TROUPE_TRY(seen.run());
  if (!seen.damage()) return absl::OkStatus();
  const auto& at = *seen.damage();
  const std::string path = seen.path_of(at.sequence);
  const bool cuts = at.offset != 0 || at.first;
  if (cuts) TROUPE_TRY(keep_copy(files, log_dir, at.sequence, at.offset));
  // The newest goes first, so that after a crash the log is still corrupt at the same place.
  const auto& all = seen.sequences();
  for (auto s = all.rbegin(); s != all.rend() && *s > at.sequence; ++s)
    TROUPE_TRY(quarantine(files, log_dir, *s));
  if (!cuts) return quarantine(files, log_dir, at.sequence);
  if (at.offset != 0) return cut_file(files, path, at.offset, {});
  const segment_header header{owner.node, owner.incarnation, at.sequence};
  return cut_file(files, path, segment_header::block_size, encode_header(header));
}

}  // namespace troupe::storage
