#include "storage/groups/ring_scan.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <utility>

#include <absl/strings/str_cat.h>

#include "proto/trace.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

// Stands in place of the header of a torn block.
constexpr std::string_view wiped_magic = "TROUPEJX";

// A block of which at least one header is intact.
struct found_block {
  block_header header;
  uint64_t position = 0;  // of its first copy
  std::array<bool, 2> has_header = {false, false};
};

class ring_scan {
 public:
  ring_scan(std::string path, const ring_content& ring)
      : path_(std::move(path)), ring_(ring), journal_(ring.header()) {}

  absl::StatusOr<scanned_ring> run(block_visitor visit) && {
    find_blocks();
    if (found_.empty())
      return has_unreadable_pages() ? no_readable_copy(path_, "any block")
                                    : absl::DataLossError(path_ + ": all its blocks are corrupt");
    // A block is begun when the one before it is durable, so only the last can be torn.
    const found_block& last = found_.rbegin()->second;
    const bool is_torn = !payload_of(last, 0) && !payload_of(last, 1);
    const uint64_t newest = last.header.sequence - (is_torn ? 1 : 0);
    if (!found_.contains(newest)) return lost_block(newest);
    uint64_t free = journal_.capacity();
    for (uint64_t sequence = found_.at(newest).header.oldest; sequence <= newest; ++sequence) {
      TROUPE_TRY(take_block(sequence, visit));
      free -= journal_.block_size(found_.at(sequence).header.length);
    }
    TROUPE_TRY(check_no_block_is_hidden(is_torn ? &last : nullptr, free));
    // If such a page became readable again, it could show a header whose sequence was used again.
    for (const uint64_t page : ring_.unreadable_pages(result_.head, free)) wipe(page);
    for (const uint64_t copy : {0, 1})
      if (is_torn && last.has_header[copy]) wipe(position_of(last, copy));
    return std::move(result_);
  }

 private:
  // Looks at every page, so that a corrupt block hides no later one.
  void find_blocks() {
    const uint64_t capacity = journal_.capacity();
    for (uint64_t at = 0; at < capacity; at += journal_.page) {
      const auto bytes = ring_.bytes(at, block_header::size);
      if (!bytes) continue;
      // If the sync after the wiping failed, the disk still has the header. A command may have the
      // same magic, so the page is written as it is.
      if (bytes->starts_with(wiped_magic))
        if (auto page = ring_.bytes(at, journal_.page))
          result_.repairs.push_back({at, *std::move(page)});
      const auto copy = decode_block_header(journal_.salt, *bytes);
      if (!copy) continue;
      const uint64_t before = copy->number == 0 ? 0 : journal_.copy_size(copy->header.length);
      auto& block = found_[copy->header.sequence];
      block.header = copy->header;
      block.position = (at + capacity - before) % capacity;
      block.has_header[copy->number == 0 ? 0 : 1] = true;
    }
  }

  uint64_t position_of(const found_block& block, uint64_t copy) const {
    return block.position + (copy * journal_.copy_size(block.header.length));
  }

  // Nothing when this copy is corrupt or unreadable.
  std::optional<std::string> payload_of(const found_block& block, uint64_t copy) const {
    if (!block.has_header[copy]) return std::nullopt;
    auto payload = ring_.bytes(position_of(block, copy) + block_header::size, block.header.length);
    if (payload && payload_checksum(journal_.salt, *payload) != block.header.checksum)
      return std::nullopt;
    return payload;
  }

  // The last block is written again in any case: it may only be in the kernel's cache, even as
  // pages whose sync has failed.
  absl::Status take_block(uint64_t sequence, block_visitor visit) {
    if (!found_.contains(sequence)) return lost_block(sequence);
    const found_block& block = found_.at(sequence);
    const std::array copies = {payload_of(block, 0), payload_of(block, 1)};
    const auto& payload = copies[0] ? copies[0] : copies[1];
    if (!payload) return lost_block(sequence);
    for (const uint64_t copy : {0, 1}) {
      if (!copies[copy])
        TROUPE_EVENT(warn) << "repairing from its copy: block " << sequence << " of " << path_;
      if (copies[copy] && sequence != found_.rbegin()->first) continue;
      auto& repair = result_.repairs.emplace_back(ring_repair{position_of(block, copy), {}});
      encode_block(journal_, {block.header, copy}, *payload, repair.bytes);
    }
    result_.head = (block.position + journal_.block_size(payload->size())) % journal_.capacity();
    auto seen = visit(sequence, *payload);
    if (seen.ok()) return seen;
    return {seen.code(), absl::StrCat(path_, ", block ", sequence, ": ", seen.message())};
  }

  // A durable block at the head looks torn, or is not found at all, if each of its copies has an
  // unreadable page. Without a header, its second copy could begin at any free page.
  absl::Status check_no_block_is_hidden(const found_block* torn, uint64_t free) const {
    const uint64_t copy = torn != nullptr ? journal_.copy_size(torn->header.length) : journal_.page;
    const uint64_t rest = torn != nullptr ? copy : free - std::min(free, copy);
    if (ring_.unreadable_pages(result_.head, copy).empty() ||
        ring_.unreadable_pages(result_.head + copy, rest).empty())
      return absl::OkStatus();
    return absl::UnknownError(
        path_ + ": Input/output error in pages that may hold the newest votes and entries");
  }

  // The sequence of a torn block is used again, so no header of it may remain.
  void wipe(uint64_t page) {
    result_.repairs.push_back({page, std::string(wiped_magic)});
    result_.repairs.back().bytes.resize(journal_.page);
  }

  absl::Status lost_block(uint64_t sequence) const {
    const auto block = absl::StrCat("block ", sequence);
    if (has_unreadable_pages()) return no_readable_copy(path_, block);
    return absl::DataLossError(absl::StrCat(path_, ": both copies of ", block,
                                            " are corrupt, and with them votes and entries"));
  }
  bool has_unreadable_pages() const {
    return !ring_.unreadable_pages(0, journal_.capacity()).empty();
  }

  const std::string path_;
  const ring_content& ring_;
  const journal_header journal_;
  std::map<uint64_t, found_block> found_;  // by sequence
  scanned_ring result_;
};

}  // namespace

absl::StatusOr<scanned_ring> scan_ring(const std::string& path, const ring_content& ring,
                                       block_visitor visit) {
  return ring_scan(path, ring).run(visit);
}

}  // namespace troupe::storage
