#include "storage/groups/block_ring.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <optional>

#include <absl/strings/str_cat.h>

#include "proto/trace.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

// A block of which at least one header is intact.
struct found_block {
  block_header header;
  uint64_t position = 0;  // of its first copy
  bool has_header[2] = {false, false};
};
using found_blocks = std::map<uint64_t, found_block>;

// Stands in place of the header of a torn block.
constexpr std::string_view wiped_magic = "TROUPEJX";

// Looks at every page, so that a corrupt block hides no later one. Writes wiped headers again: if
// the sync after the wiping failed, the disk still has them.
absl::StatusOr<found_blocks> find_blocks(ring_file& ring) {
  const auto& journal = ring.header();
  const uint64_t capacity = journal.capacity(), piece = 64 * journal.page;
  found_blocks found;
  for (uint64_t begin = 0; begin < capacity; begin += piece) {
    TROUPE_TRY_LET(const auto bytes, ring.read(begin, std::min(piece, capacity - begin)));
    for (uint64_t at = 0; at < bytes.size(); at += journal.page) {
      const auto page = std::string_view(bytes).substr(at, journal.page);
      if (page.starts_with(wiped_magic)) TROUPE_TRY(ring.write(begin + at, page));
      const auto copy = decode_block_header(journal.salt, page);
      if (!copy) continue;
      const uint64_t before = copy->number == 0 ? 0 : journal.copy_size(copy->header.length);
      auto& block = found[copy->header.sequence];
      block.header = copy->header;
      block.position = (begin + at + capacity - before) % capacity;
      block.has_header[copy->number != 0] = true;
    }
  }
  return found;
}

uint64_t position_of(const ring_file& ring, const found_block& block, uint64_t copy) {
  return block.position + copy * ring.header().copy_size(block.header.length);
}

struct block_content {
  std::optional<std::string> payload;  // nothing: both copies are corrupt
  std::optional<uint64_t> bad_copy;
};

absl::StatusOr<block_content> read_block(ring_file& ring, const found_block& block) {
  block_content content;
  for (const uint64_t copy : {0, 1}) {
    const uint64_t position = position_of(ring, block, copy) + block_header::size;
    TROUPE_TRY_LET(auto payload, ring.read(position, block.header.length));
    if (block.has_header[copy] &&
        payload_checksum(ring.header().salt, payload) == block.header.checksum)
      content.payload = std::move(payload);
    else
      content.bad_copy = copy;
  }
  return content;
}

absl::Status lost_block(const ring_file& ring, uint64_t sequence) {
  return absl::DataLossError(absl::StrCat(ring.path(), ": both copies of block ", sequence,
                                          " are corrupt, and with them votes and entries"));
}

// The payload of a block that was durable. Writes a bad copy again.
absl::StatusOr<std::string> restore_block(ring_file& ring, const found_block& block) {
  TROUPE_TRY_LET(auto content, read_block(ring, block));
  if (!content.payload) return lost_block(ring, block.header.sequence);
  if (content.bad_copy) {
    TROUPE_EVENT(warn) << "repairing from its copy: block " << block.header.sequence << " of "
                       << ring.path();
    std::string bytes;
    encode_block(ring.header(), {block.header, *content.bad_copy}, *content.payload, bytes);
    TROUPE_TRY(ring.write(position_of(ring, block, *content.bad_copy), bytes));
  }
  return *std::move(content.payload);
}

// The sequence of a torn block is used again, so no header of it may remain.
absl::Status wipe_block(ring_file& ring, const found_block& block) {
  std::string wiped(wiped_magic);
  wiped.resize(block_header::size);
  for (const uint64_t copy : {0, 1})
    if (block.has_header[copy]) TROUPE_TRY(ring.write(position_of(ring, block, copy), wiped));
  return absl::OkStatus();
}

// It may only be in the kernel's cache, even as pages whose sync has failed.
absl::Status rewrite_block(ring_file& ring, const found_block& block) {
  const uint64_t size = ring.header().block_size(block.header.length);
  TROUPE_TRY_LET(const auto bytes, ring.read(block.position, size));
  return ring.write(block.position, bytes);
}

// A block that was durable looks torn, or is not found at all, if each of its copies has a page
// that cannot be read. Unlike corruption, that is known not to be a torn write. `begin` and
// `length` are the place where such a block could be.
absl::Status check_no_block_is_hidden(ring_file& ring, uint64_t begin, uint64_t length) {
  TROUPE_TRY_LET(const auto pages, ring.unreadable_pages(begin, length));
  if (pages.size() > 1)
    return absl::UnknownError(absl::StrCat(ring.path(), ": Input/output error in ", pages.size(),
                                           " pages that may hold the newest votes and entries"));
  // If the page became readable again, it could show a header whose sequence was used again.
  if (!pages.empty()) return ring.write(pages.front(), std::string(ring.header().page, '\0'));
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<block_ring> block_ring::recover(ring_file from, visitor visit) {
  TROUPE_TRY_LET(const auto found, find_blocks(from));
  if (found.empty()) return absl::DataLossError(from.path() + ": all its blocks are corrupt");
  // A block is begun when the one before it is durable, so only the last can be torn.
  const found_block& last = found.rbegin()->second;
  TROUPE_TRY_LET(const auto content, read_block(from, last));
  const bool torn = !content.payload;
  const uint64_t newest = last.header.sequence - (torn ? 1 : 0);
  if (!found.contains(newest)) return lost_block(from, newest);

  block_ring ring(std::move(from));
  for (ring.next_ = found.at(newest).header.oldest; ring.next_ <= newest; ++ring.next_) {
    const auto block = found.find(ring.next_);
    if (block == found.end()) return lost_block(ring.file_, ring.next_);
    TROUPE_TRY_LET(const auto payload, restore_block(ring.file_, block->second));
    if (const auto seen = visit(payload); !seen.ok())
      return absl::Status(seen.code(), absl::StrCat(ring.file_.path(), ", block ", ring.next_, ": ",
                                                    seen.message()));
    ring.sizes_.push_back(ring.header().block_size(payload.size()));
    ring.used_ += ring.sizes_.back();
    ring.head_ = block->second.position + ring.sizes_.back();
  }
  TROUPE_TRY_LET(const auto at_head, ring.file_.unreadable_pages(ring.head_, ring.header().page));
  if (torn || !at_head.empty()) {
    const auto length = torn ? ring.header().block_size(last.header.length) : ring.free();
    TROUPE_TRY(check_no_block_is_hidden(ring.file_, ring.head_, length));
  }
  TROUPE_TRY(torn ? wipe_block(ring.file_, last) : rewrite_block(ring.file_, last));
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
  head_ = (head_ + size) % header().capacity();
  ++next_;
  return absl::OkStatus();
}

}  // namespace troupe::storage
