#include "storage/groups/block_ring.h"

#include <algorithm>
#include <numeric>

#include <absl/strings/str_cat.h>

#include "storage/groups/ring_scan.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

// Commits wait while a piece is wiped.
constexpr uint64_t max_wiped_pages = 512;

}  // namespace

absl::StatusOr<block_ring> block_ring::recover(ring_file from, visitor visit) {
  TROUPE_TRY_LET(const auto content, from.read());
  block_ring ring(std::move(from));
  const auto add = [&](uint64_t sequence, std::string_view payload) {
    ring.sizes_.push_back(ring.header().block_size(payload.size()));
    ring.used_ += ring.sizes_.back();
    ring.next_ = sequence + 1;
    return visit(payload);
  };
  TROUPE_TRY_LET(const auto scanned, scan_ring(ring.file_.path(), content, add));
  // All free pages may have blocks of the round before.
  ring.head_ = ring.header().capacity() + scanned.head;
  for (const auto& [position, bytes] : scanned.repairs)
    TROUPE_TRY(ring.file_.write(position, bytes));
  TROUPE_TRY(ring.file_.sync());
  return ring;
}

absl::Status block_ring::append(std::string_view payload, uint64_t oldest) {
  const uint64_t size = header().block_size(payload.size());
  const auto kept = sizes_.begin() + static_cast<std::ptrdiff_t>(oldest - this->oldest());
  const uint64_t released = std::accumulate(sizes_.begin(), kept, uint64_t{0});
  if (size > free() || size + header().block_size(0) > free() + released)
    return absl::ResourceExhaustedError(file_.path() + ": the journal and the disk are full");

  const block_header block{next_, oldest, payload.size(), payload_checksum(header().salt, payload)};
  frame_.clear();
  for (const uint64_t copy : {0, 1}) encode_block(header(), {block, copy}, payload, frame_);
  TROUPE_TRY(file_.write(head_, frame_));
  if (frame_.capacity() > MiB(2).value) std::string().swap(frame_);
  TROUPE_TRY(file_.sync());

  sizes_.erase(sizes_.begin(), kept);
  sizes_.push_back(size);
  used_ = used_ - released + size;
  head_ += size;
  ++next_;
  return absl::OkStatus();
}

absl::StatusOr<bool> block_ring::wipe_before(uint64_t position) {
  // New blocks have overwritten what is a whole round behind them.
  wiped_ = std::max(wiped_, head_ - header().capacity());
  if (wiped_ >= position) return true;
  const uint64_t pages = std::clamp<uint64_t>(header().pages / 4, 1, max_wiped_pages);
  const uint64_t size = std::min(position - wiped_, pages * header().page);
  TROUPE_TRY(file_.write(wiped_, std::string(size, '\0')));
  TROUPE_TRY(file_.sync());
  wiped_ += size;
  return wiped_ == position;
}

}  // namespace troupe::storage
