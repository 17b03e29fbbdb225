#include "storage/durable/segment.h"

#include <algorithm>
#include <utility>

#include <absl/strings/str_cat.h>

#include "proto/check.h"
#include "proto/trace.h"
#include "storage/env/bad_blocks.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

// Batches are gathered into one write up to this size.
constexpr size_t gather_limit = 1 << 20;
// The most that is read at once.
constexpr uint64_t longest_piece = 8 << 20;

// The batch that holds `index`, searched from the current position on.
absl::StatusOr<batch_ptr> seek(segment_walk& through, log_index index) {
  for (;;) {
    TROUPE_TRY_LET(auto next, through.next());
    TROUPE_CHECK(next != nullptr, "the entry is in the segment");
    if (next->last_index() >= index) return next;
  }
}

}  // namespace

segment::segment(std::unique_ptr<file> file, const segment_header& header,
                 const segment_options& options)
    : file_(std::move(file)), header_(header), options_(options), tail_(header.previous) {}

absl::StatusOr<std::unique_ptr<segment>> segment::create(env& files, const std::string& dir,
                                                         const segment_header& header,
                                                         const segment_options& options,
                                                         std::string_view from) {
  const std::string path = segment_path(dir, header.sequence);
  if (!from.empty()) TROUPE_TRY(files.rename(dir + "/" + std::string(from), path));
  TROUPE_TRY_LET(auto file,
                 files.open(path, from.empty() ? open_mode::create : open_mode::existing));
  // A segment that starts the log gets its space when the older ones are gone.
  const uint64_t room = header.starts_log ? segment_header::block_size : options.room();
  if (from.empty()) TROUPE_TRY(file->allocate(room));
  TROUPE_TRY(file->write(0, encode_header(header)));
  auto made = std::unique_ptr<segment>(new segment(std::move(file), header, options));
  TROUPE_TRY(made->zero_ahead(0));
  TROUPE_TRY(made->file_->sync());
  TROUPE_TRY(files.sync_dir(dir));
  return made;
}

// The file gets its name last, so no segment ever has the old header.
absl::StatusOr<std::unique_ptr<segment>> segment::reuse(env& files, const std::string& dir,
                                                        segment_header header,
                                                        const segment_options& options,
                                                        const std::string& spare) {
  header.is_reused = true;
  const std::string path = segment_path(dir, header.sequence);
  TROUPE_TRY_LET(auto file, files.open(spare, open_mode::existing));
  TROUPE_TRY(
      write_over_bad_blocks(*file, 0, encode_header(header).append(batch::header_size, '\0')));
  TROUPE_TRY(file->sync());
  TROUPE_TRY(files.rename(spare, path));
  TROUPE_TRY(files.sync_dir(dir));
  TROUPE_TRY_LET(file, files.open(path, open_mode::existing));
  auto made = std::unique_ptr<segment>(new segment(std::move(file), header, options));
  TROUPE_TRY_LET(made->zeroed_, made->file_->size());
  TROUPE_TRY(made->take_back());
  return made;
}

absl::StatusOr<std::unique_ptr<segment>> segment::create_copy(env& files, const std::string& path,
                                                              const segment_header& header,
                                                              const segment_options& options) {
  TROUPE_TRY_LET(auto file, files.open(path, open_mode::create));
  TROUPE_TRY(file->write(0, encode_header(header)));
  return std::unique_ptr<segment>(new segment(std::move(file), header, options));
}

absl::StatusOr<std::unique_ptr<segment>> segment::recover(
    std::unique_ptr<file> from, const segment_header& header, const segment_options& options,
    bool newest, const noted_end& noted, std::string& memory,
    absl::FunctionRef<void(const batch_ptr&)> visit) {
  auto found = std::unique_ptr<segment>(new segment(std::move(from), header, options));
  TROUPE_TRY_LET(auto content, file_content::read_all(*found->file_, std::move(memory)));
  const auto add = [&](uint64_t offset, const batch_ptr& b) {
    found->places_.add(offset, *b);
    visit(b);
  };
  TROUPE_TRY_LET(const auto scanned,
                 scan_segment(found->path(), content, header, newest, noted, add));
  TROUPE_TRY(scanned.damage);
  found->tail_ = scanned.tail;
  found->end_ = scanned.end;
  found->zeroed_ = std::max(content.end(), scanned.end);
  if (newest) TROUPE_TRY(found->rewrite_from(scanned.proven, content));
  for (const mark& m : scanned.corrupt_marks)
    TROUPE_TRY(found->mend(m.offset, encode_mark(header, m)));
  if (newest) TROUPE_TRY(found->settle_end(content, scanned));
  memory = std::move(content).take_prefix();
  return found;
}

// What was read may only be in the kernel's cache, even as pages whose sync has failed.
absl::Status segment::rewrite_from(uint64_t begin, const file_content& content) {
  for (const auto& [offset, bytes] : content.pieces_from(begin))
    if (offset < end_) TROUPE_TRY(file_->write(offset, bytes.substr(0, end_ - offset)));
  return absl::OkStatus();
}

// Leaves only zeros after the last batch or mark, and makes all before them durable.
absl::Status segment::settle_end(const file_content& content, const scan_result& scanned) {
  if (scanned.torn)
    TROUPE_EVENT(warn) << "cut torn tail of " << path() << " at offset " << end_ << " after entry "
                       << tail_.last;
  // Among old or unreadable bytes, the rest of a torn write cannot be seen.
  if (scanned.torn || header_.is_reused || !content.is_readable(end_, zeroed_ - end_)) {
    TROUPE_TRY(file_->truncate(end_));
    zeroed_ = end_;
  }
  TROUPE_TRY(take_back());
  TROUPE_TRY(file_->sync());
  return scanned.marked || places_.empty() ? absl::OkStatus() : leave_mark();
}

size_t segment::room_for(std::span<const batch_ptr> batches) const {
  uint64_t end = end_;
  size_t count = 0;
  while (count < batches.size() && end + batches[count]->bytes().size() <= options_.size.value)
    end += batches[count++]->bytes().size();
  return places_.empty() ? std::max<size_t>(count, 1) : count;
}

absl::Status segment::append(std::span<const batch_ptr> batches) {
  const uint64_t start = end_;
  uint64_t offset = end_;
  gathered_.clear();
  for (const auto& b : batches) {
    if (gathered_.size() + b->bytes().size() > gather_limit && !gathered_.empty()) {
      TROUPE_TRY(write_at_end(gathered_));
      gathered_.clear();
    }
    places_.add(offset, *b);
    offset += b->bytes().size();
    // A single or large batch is not worth a copy.
    if (batches.size() == 1 || b->bytes().size() > gather_limit)
      TROUPE_TRY(write_at_end(b->bytes()));
    else
      gathered_.append(b->bytes());
    tail_ = b->tail();
  }
  if (!gathered_.empty()) TROUPE_TRY(write_at_end(gathered_));
  // A log with small segments is one of many, which cannot each keep a buffer.
  if (options_.size.value <= 4 * gather_limit) std::string().swap(gathered_);
  return zero_ahead(end_ - start);
}

absl::Status segment::write_at_end(std::string_view bytes) {
  dirty_ = true;
  TROUPE_TRY(write_over_bad_blocks(*file_, end_, bytes, /*keep=*/end_));
  end_ += bytes.size();
  return absl::OkStatus();
}

// Zeroes the next piece when the last one is used up. For large writes, growing the file each time
// costs less than writing twice.
absl::Status segment::zero_ahead(uint64_t written) {
  if (end_ < zeroed_) return absl::OkStatus();
  zeroed_ = end_;
  const uint64_t piece = options_.zero_ahead.value;
  const uint64_t until = std::min(end_ + piece, options_.size.value);
  if (until <= end_ || written >= piece / 4) return absl::OkStatus();
  static const std::string zeros(1 << 18, '\0');
  while (zeroed_ < until) {
    const uint64_t n = std::min<uint64_t>(zeros.size(), until - zeroed_);
    TROUPE_TRY(file_->write(zeroed_, std::string_view(zeros).substr(0, n)));
    zeroed_ += n;
  }
  return absl::OkStatus();
}

// In a reused file zeros follow the mark, so that a start can tell the normal end from a torn
// write.
absl::Status segment::leave_mark() {
  auto bytes = encode_mark(header_, {end_, tail_});
  if (header_.is_reused && end_ + mark::size < zeroed_)
    bytes.resize(std::min(mark::size + batch::header_size, zeroed_ - end_));
  TROUPE_TRY(write_over_bad_blocks(*file_, end_, bytes, /*keep=*/end_));
  end_ += mark::size;
  return absl::OkStatus();
}

absl::Status segment::confirm() {
  TROUPE_TRY(leave_mark());
  return file_->sync();
}

absl::Status segment::sync() {
  if (!dirty_) return absl::OkStatus();
  TROUPE_TRY(file_->sync());
  dirty_ = false;
  return leave_mark();
}

absl::Status segment::cut(log_index last) {
  uint64_t end = segment_header::block_size;
  log_tail tail = header_.previous;
  if (last >= first()) {
    auto to = walk(last, sparse_index::distance);
    TROUPE_TRY_LET(const auto kept, seek(to, last));
    TROUPE_CHECK(kept->last_index() == last, "a log is cut between two batches");
    end = to.offset() + kept->bytes().size();
    tail = kept->tail();
  }
  places_.truncate_after(last);
  tail_ = tail;
  TROUPE_TRY(file_->truncate(end));
  TROUPE_TRY(take_back());
  end_ = zeroed_ = end;
  TROUPE_TRY(file_->sync());
  dirty_ = false;
  // The remaining batches were acknowledged long ago. Without a mark, they would look like the last
  // write after a power cut.
  return places_.empty() ? absl::OkStatus() : confirm();
}

// Truncating released the allocated space. If another program took it, this segment has none.
absl::Status segment::allocate_again(uint64_t until) {
  const auto status = file_->allocate(until);
  return absl::IsResourceExhausted(status) ? absl::OkStatus() : status;
}

absl::StatusOr<uint64_t> segment::lend(uint64_t keep) {
  const uint64_t until = end_ + keep;
  if (until >= options_.room()) return 0;
  TROUPE_TRY(file_->truncate(end_));
  zeroed_ = end_;
  TROUPE_TRY(allocate_again(until));
  TROUPE_TRY(file_->sync());
  return options_.room() - until;
}

absl::Status segment::seal() {
  TROUPE_TRY(file_->truncate(end_));
  zeroed_ = end_;
  TROUPE_TRY(file_->sync());
  dirty_ = false;
  return absl::OkStatus();
}

absl::Status segment::replace(env& files, const std::string& dir) {
  const std::string name = segment_path(dir, header_.sequence);
  TROUPE_TRY(files.rename(path(), name));
  TROUPE_TRY_LET(file_, files.open(name, open_mode::existing));
  return files.sync_dir(dir);
}

// -- reading --------------------------------------------------------------------------------------

segment_walk segment::walk(log_index from, uint64_t piece) {
  return segment_walk(*file_, header_, places_.at(places_.before(from)), end_, piece);
}

absl::StatusOr<batch_ptr> segment::find(log_index index) {
  auto there = walk(index, sparse_index::distance);
  return seek(there, index);
}

absl::Status segment::read(log_index from, log_index stop, byte_count most,
                           std::vector<batch_ptr>* to) {
  uint64_t taken = 0;
  for (const auto& b : *to) taken += b->bytes().size();
  auto through = walk(from, std::clamp(most.value, sparse_index::distance, longest_piece));
  TROUPE_TRY_LET(auto next, seek(through, from));
  while (next != nullptr) {
    taken += next->bytes().size();
    if (taken > most.value && !to->empty()) return absl::OkStatus();
    to->push_back(std::move(next));
    if (to->back()->last_index().next() >= stop) return absl::OkStatus();
    TROUPE_TRY_LET(next, through.next());
  }
  return absl::OkStatus();
}

// -- scrubbing ------------------------------------------------------------------------------------

absl::StatusOr<segment::checked> segment::check(log_index from, byte_count most) {
  size_t place = places_.before(from);
  const uint64_t begin = places_.at(place).offset;
  if (place == 0) TROUPE_TRY(check_header());
  do {
    TROUPE_TRY(check_from(place++));
  } while (place < places_.size() && end_of(place) - begin <= most.value);
  const auto next = place < places_.size() ? places_.at(place).first : tail_.last.index.next();
  return checked{next, byte_count(end_of(place - 1) - begin)};
}

uint64_t segment::end_of(size_t place) const {
  return place + 1 < places_.size() ? places_.at(place + 1).offset : end_;
}

absl::Status segment::mend(uint64_t offset, const std::string& with) {
  TROUPE_EVENT(warn) << "repairing from what is around it: " << path() << " at offset " << offset;
  TROUPE_TRY(file_->write(offset, with));
  return file_->sync();
}

absl::Status segment::check_header() {
  file_->uncache(0, segment_header::block_size);
  TROUPE_TRY_LET(const auto content, file_content::read(*file_, 0, segment_header::block_size));
  const auto found = decode_header(content);
  return found.ok() && *found == header_ && content.unreadable().empty()
             ? absl::OkStatus()
             : mend(0, encode_header(header_));
}

absl::Status segment::check_from(size_t place) {
  const auto& start = places_.at(place);
  const uint64_t end = end_of(place);
  file_->uncache(start.offset, end - start.offset);
  segment_walk through(*file_, header_, start, end, end - start.offset);
  for (batch_ptr b;;) {
    TROUPE_TRY_LET(b, through.next());
    if (b == nullptr) break;
  }
  for (const mark& m : through.take_corrupt_marks())
    TROUPE_TRY(mend(m.offset, encode_mark(header_, m)));
  return absl::OkStatus();
}

}  // namespace troupe::storage
