// The bytes of a segment file that are not batches: its header and its marks. FORMAT.md is the
// reference; this file and its .cc are the only code that knows the layout.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <absl/status/statusor.h>

#include "proto/batch.h"
#include "proto/ids.h"
#include "storage/env/env.h"
#include "storage/env/file_content.h"

namespace troupe::storage {

struct segment_header {
  // Batches start here, so no append rewrites the disk block that holds the header.
  static constexpr uint64_t block_size = 4096;

  node_id node;
  uint64_t incarnation = 0;
  // Consecutive along the log; part of the file's name.
  uint64_t sequence = 0;
  // The end of the log before this segment; the first batch continues it.
  log_tail previous;
  // The log starts with this segment; earlier segments are void, because a snapshot replaced them.
  bool starts_log = false;
  // The file was another segment before, whose bytes may follow the end of this one.
  bool is_reused = false;

  bool operator==(const segment_header&) const = default;
};

// Exactly block_size bytes.
std::string encode_header(const segment_header& header);
// `bytes` is the beginning of the file. kDataLoss when the header is corrupt; kUnimplemented when
// it is intact but of an unknown version.
absl::StatusOr<segment_header> decode_header(std::string_view bytes);
// The same for what was read of the file; an unreadable header is kDataLoss too.
absl::StatusOr<segment_header> decode_header(const file_content& content);

// A mark stands after a batch and says: all bytes of this segment before me were durable when I was
// written. Recovery uses marks to tell a torn tail (no mark after it) from corruption (a mark after
// it), and to learn how far a corrupt log was durable. A mark starts like a batch (checksum,
// length), with a length that no batch has.
struct mark {
  static constexpr uint64_t size = 56;

  uint64_t offset = 0;  // its own offset in the file
  log_tail tail;        // the end of the log before it
};

// Only the sequence and the incarnation of `segment` matter. The incarnation seeds the checksum.
// Clients do not know it, so they cannot forge a mark in a command.
std::string encode_mark(const segment_header& segment, const mark& m);
// The mark at the start of `bytes`, which were read at `offset`, if it belongs to this segment.
std::optional<mark> decode_mark(const segment_header& segment, uint64_t offset,
                                std::string_view bytes);
// The first mark in `piece`.
std::optional<mark> find_mark(const segment_header& segment, const file_piece& piece);
// The first readable mark at or after `from`.
std::optional<mark> find_mark(const segment_header& segment, const file_content& content,
                              uint64_t from);

// The file that reserves space for the next segment: empty, but with a segment's space allocated.
inline constexpr std::string_view reserve_name = "reserve";
// The copy of the oldest segment without its purged entries, until it replaces that segment.
inline constexpr std::string_view trimmed_name = "trimmed.new";
// Follows the name of a purged segment that is kept for reuse.
inline constexpr std::string_view spare_suffix = ".spare";

// "00000000000000000007.segment" for 7, and back; nothing for any other name.
std::string segment_name(uint64_t sequence);
std::optional<uint64_t> parse_segment_name(std::string_view name);
std::string segment_path(const std::string& dir, uint64_t sequence);
// The sequences of the segments in `dir`, in order.
absl::StatusOr<std::vector<uint64_t>> list_segments(env& files, const std::string& dir);

}  // namespace troupe::storage
