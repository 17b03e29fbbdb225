#include "storage/snapshots/links.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include <absl/strings/match.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <xxhash.h>

#include "proto/trace.h"
#include "storage/env/files.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

constexpr const char* link_suffix = ".link";
// Keeps the table below 2 MiB. Further files are copied.
constexpr uint64_t most_links = 1 << 16;

// Follows the rows.
struct table_end {
  link_set set = link_set::none;
  uint64_t rows = 0;
  uint64_t checksum = 0;  // of all of the table before it
};
static_assert(sizeof(linked_range) == 24 && sizeof(table_end) == 24);

std::string link_name(link_set set, size_t number) {
  return absl::StrCat(static_cast<uint64_t>(set), "-", number, link_suffix);
}

std::string encode_table(link_set set, const std::vector<linked_range>& ranges) {
  std::string table(reinterpret_cast<const char*>(ranges.data()),
                    ranges.size() * sizeof(linked_range));
  const table_end end{set, ranges.size()};
  table.append(reinterpret_cast<const char*>(&end), offsetof(table_end, checksum));
  const uint64_t checksum = XXH3_64bits(table.data(), table.size());
  return table.append(reinterpret_cast<const char*>(&checksum), sizeof checksum);
}

// In order, not empty, and so far from the greatest number that no sum overflows.
bool are_valid(const std::vector<linked_range>& ranges) {
  uint64_t end = 0;
  return std::ranges::all_of(ranges, [&](const linked_range& r) {
    return std::exchange(end, r.begin + r.length) <= r.begin && r.length != 0 &&
           std::max({r.begin, r.length, r.offset}) < uint64_t{1} << 60;
  });
}

class joined_file final : public file {
 public:
  joined_file(std::unique_ptr<file> own, uint64_t before_table, snapshot_layout layout,
              link_set set, std::vector<linked_range> ranges)
      : file(own->path()),
        own_(std::move(own)),
        layout_(std::move(layout)),
        set_(set),
        ranges_(std::move(ranges)) {
    for (const auto& r : ranges_) omitted_.push_back(omitted_.back() + r.length);
    size_ = before_table + omitted_.back();
    ranges_.push_back({.begin = UINT64_MAX});
  }

  absl::StatusOr<std::string> read(uint64_t offset, uint64_t length) override {
    length = std::min(length, size_ - std::min(size_, offset));
    std::string bytes;
    while (bytes.size() < length) {
      TROUPE_TRY_LET(auto more, read_some(offset + bytes.size(), length - bytes.size()));
      if (more.empty()) return corrupt(offset + bytes.size(), "it or a linked file is truncated");
      bytes = bytes.empty() ? std::move(more) : std::move(bytes) + more;
    }
    return bytes;
  }
  absl::StatusOr<uint64_t> size() override { return size_; }

  absl::Status write(uint64_t, std::string_view) override { return read_only(); }
  absl::Status truncate(uint64_t) override { return read_only(); }
  absl::Status allocate(uint64_t) override { return read_only(); }
  absl::Status sync() override { return read_only(); }

 private:
  // Stops where another file may have the next byte.
  absl::StatusOr<std::string> read_some(uint64_t at, uint64_t most) {
    const auto& [header, frame, block] = layout_;
    if (at < header.size()) return header.substr(at, most);
    const uint64_t blocks = (at - header.size()) / (frame + block);
    const uint64_t within = (at - header.size()) % (frame + block);
    const uint64_t state = blocks * block + within - std::min(within, frame);
    const auto next = std::ranges::partition_point(
        ranges_, [state](const linked_range& r) { return r.begin + r.length <= state; });
    const size_t number = next - ranges_.begin();
    const uint64_t in_range = state - std::min(state, next->begin);
    const uint64_t in_own = at - omitted_[number] - in_range;
    if (within < frame) return read_with_retries(*own_, in_own, std::min(most, frame - within));
    most = std::min(most, frame + block - within);
    if (state < next->begin)
      return read_with_retries(*own_, in_own, std::min(most, next->begin - state));
    TROUPE_TRY(open_link(number, at));
    return read_with_retries(*link_, next->offset + in_range,
                             std::min(most, next->length - in_range));
  }

  absl::Status open_link(size_t number, uint64_t at) {
    if (link_ && number == link_number_) return absl::OkStatus();
    const auto name = link_name(set_, number);
    auto opened = own_->open_beside(name);
    if (absl::IsNotFound(opened.status())) return corrupt(at, name + " beside it is missing");
    TROUPE_TRY_LET(link_, std::move(opened));
    link_number_ = number;
    return absl::OkStatus();
  }

  absl::Status corrupt(uint64_t at, const std::string& what) const {
    return absl::DataLossError(absl::StrCat(path(), " at offset ", at, ": ", what));
  }
  absl::Status read_only() const {
    return absl::FailedPreconditionError(path() + ": it is open for reading");
  }

  const std::unique_ptr<file> own_;
  const snapshot_layout layout_;
  const link_set set_;
  std::vector<linked_range> ranges_;  // and an empty one that follows all state
  std::vector<uint64_t> omitted_{0};  // for each, the lengths of those before it
  uint64_t size_ = 0;
  std::unique_ptr<file> link_;
  size_t link_number_ = 0;
};

}  // namespace

std::optional<link_set> set_of_link(const std::string& name) {
  uint64_t set = 0;
  if (!absl::EndsWith(name, link_suffix) || !absl::SimpleAtoi(name.substr(0, name.find('-')), &set))
    return std::nullopt;
  return link_set{set};
}

bool link_writer::add(uint64_t begin, std::string_view bytes, const file_place& place) {
  if (failed_ || bytes.empty()) return false;
  if (!ranges_.empty() && place.path == source_) {
    auto& last = ranges_.back();
    if (begin == last.begin + last.length && place.offset == last.offset + last.length) {
      last.length += bytes.size();
      return true;
    }
  }
  if (ranges_.size() == most_links) return false;
  if (const auto s = link(bytes, place); !s.ok()) {
    TROUPE_EVENT(info) << "the snapshot copies the state machine's files: " << s.message();
    remove_if_there(files_, dir_ + "/" + link_name(set_, ranges_.size())).IgnoreError();
    failed_ = true;
    return false;
  }
  ranges_.push_back({begin, bytes.size(), place.offset});
  source_ = place.path;
  return true;
}

// The first bytes are compared, since a wrong place would otherwise be found only when the log is
// purged. A machine need not have synced its file.
absl::Status link_writer::link(std::string_view bytes, const file_place& place) {
  const auto path = dir_ + "/" + link_name(set_, ranges_.size());
  TROUPE_TRY(files_.link(place.path, path));
  TROUPE_TRY_LET(const auto linked, files_.open(path, open_mode::reading));
  TROUPE_TRY_LET(const auto found, linked->read(place.offset, bytes.size()));
  if (found != bytes)
    return absl::InvalidArgumentError(
        absl::StrCat(place.path, " has other bytes at offset ", place.offset));
  auto synced = linked->sync();
  // Otherwise the sync of the next snapshot would succeed, and write nothing.
  if (!synced.ok())
    if (const auto again = files_.open(path, open_mode::existing); again.ok())
      rewrite(**again, 0, UINT64_MAX).IgnoreError();
  return synced;
}

absl::StatusOr<std::string> link_writer::finish() {
  TROUPE_TRY(files_.sync_dir(dir_));
  return encode_table(set_, ranges_);
}

absl::StatusOr<joined_snapshot> join_links(std::unique_ptr<file> own, snapshot_layout layout) {
  TROUPE_TRY_LET(const uint64_t size, own->size());
  table_end end;
  const uint64_t end_at = size - std::min<uint64_t>(size, sizeof end);
  auto corrupt = absl::DataLossError(
      absl::StrCat(own->path(), " at offset ", end_at, ": the table of its links is corrupt"));
  TROUPE_TRY_LET(const auto last, read_with_retries(*own, end_at, sizeof end));
  std::memcpy(&end, last.data(), last.size());
  if (end.rows == 0 || end.rows > std::min(most_links, end_at / sizeof(linked_range)))
    return corrupt;
  std::vector<linked_range> ranges(end.rows);
  const uint64_t rows_size = end.rows * sizeof(linked_range), table_at = end_at - rows_size;
  TROUPE_TRY_LET(const auto rows, read_with_retries(*own, table_at, rows_size));
  std::memcpy(ranges.data(), rows.data(), rows.size());
  if (encode_table(end.set, ranges) != rows + last || !are_valid(ranges)) return corrupt;
  return joined_snapshot{std::make_unique<joined_file>(std::move(own), table_at, std::move(layout),
                                                       end.set, std::move(ranges)),
                         end.set};
}

}  // namespace troupe::storage
