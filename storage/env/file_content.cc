#include "storage/env/file_content.h"

#include <algorithm>

#include <absl/strings/str_cat.h>

#include "proto/trace.h"
#include "storage/env/bad_blocks.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

// A record of ZFS can be this large.
constexpr uint64_t max_unreadable_bytes = 1 << 20;
// A failed read can take seconds and a small one is slow too, so the search has only two steps:
// spans of this size, and the blocks of a span that fails.
constexpr uint64_t search_span = 256 << 10;

// The part of `range` up to the next multiple of `unit`.
byte_range first_part(const byte_range& range, uint64_t unit) {
  return {range.begin, std::min(range.end, ((range.begin / unit) + 1) * unit)};
}

}  // namespace

absl::StatusOr<file_content> file_content::read(file& from, uint64_t offset, uint64_t length,
                                                std::string buffer) {
  file_content content(std::move(buffer));
  content.begin_ = offset;
  auto status = from.read_into(content.bytes_, offset, length);
  if (status.ok()) return content;
  if (!absl::IsUnknown(status)) return status;
  TROUPE_TRY_LET(const auto size, from.size());
  content.bytes_.resize(std::min(length, size - std::min(size, offset)));
  TROUPE_TRY(content.read_past_cache(from));
  for (const auto& range : content.unreadable_)
    TROUPE_EVENT(error) << from.path() << " at offset " << range.begin << ": "
                        << range.end - range.begin << " bytes cannot be read";
  return content;
}

absl::StatusOr<file_content> file_content::read_all(file& from, std::string buffer) {
  TROUPE_TRY_LET(const auto size, from.size());
  return read(from, 0, size, std::move(buffer));
}

absl::StatusOr<file_content> file_content::read_all(env& files, const std::string& path) {
  TROUPE_TRY_LET(const auto from, files.open(path, open_mode::existing));
  return read_all(*from);
}

absl::Status file_content::read_past_cache(file& from) {
  for (uint64_t at = begin_; at < end();) {
    const auto span = first_part({at, end()}, search_span);
    const auto bytes = from.read_uncached(at, span.end - at);
    if (bytes.ok()) {
      bytes_.replace(at - begin_, span.end - at, *bytes);
      at = span.end;
    } else if (!absl::IsUnknown(bytes.status())) {
      return bytes.status();
    }
    while (at < std::min(span.end, end())) {
      const auto block = first_part({at, span.end}, from.block_size());
      TROUPE_TRY(read_block(from, block));
      at = block.end;
    }
  }
  return absl::OkStatus();
}

absl::Status file_content::read_block(file& from, const byte_range& block) {
  const uint64_t length = block.end - block.begin;
  TROUPE_TRY_LET(const auto bytes, read_unless_bad(from, block.begin, length));
  if (bytes) {
    bytes_.replace(block.begin - begin_, length, *bytes);
    return absl::OkStatus();
  }
  if (!unreadable_.empty() && unreadable_.back().end == block.begin)
    unreadable_.back().end = block.end;
  else
    unreadable_.push_back(block);
  uint64_t total = 0;
  for (const auto& range : unreadable_) total += range.end - range.begin;
  if (total <= max_unreadable_bytes) return absl::OkStatus();
  return absl::UnknownError(absl::StrCat(from.path(), ": Input/output error in more than 1 MiB"));
}

std::vector<byte_range>::const_iterator file_content::first_ending_after(uint64_t offset) const {
  return std::ranges::upper_bound(unreadable_, offset, {}, &byte_range::end);
}

bool file_content::is_readable(uint64_t offset, uint64_t length) const {
  const auto next = first_ending_after(offset);
  return length == 0 || next == unreadable_.end() || next->begin >= offset + length;
}

std::string_view file_content::from(uint64_t offset) const {
  const auto next = first_ending_after(offset);
  const uint64_t stop = next == unreadable_.end() ? end() : next->begin;
  if (offset >= stop) return {};
  return std::string_view(bytes_).substr(offset - begin_, stop - offset);
}

std::vector<file_piece> file_content::pieces_from(uint64_t offset) const {
  std::vector<file_piece> pieces;
  const auto add = [&](uint64_t at) {
    if (const auto bytes = from(at); !bytes.empty()) pieces.push_back({at, bytes});
  };
  add(offset);
  for (auto gap = first_ending_after(offset); gap != unreadable_.end(); ++gap) add(gap->end);
  return pieces;
}

std::string file_content::take_prefix() && {
  bytes_.resize(from(begin_).size());
  return std::move(bytes_);
}

absl::Status no_readable_copy(const std::string& path, const std::string& what) {
  return absl::UnknownError(
      absl::StrCat(path, ": no copy of ", what, " can be read: Input/output error"));
}

}  // namespace troupe::storage
