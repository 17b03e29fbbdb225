// Reads a whole segment at the start: which batches it holds, where they end, and whether what
// follows is the normal end, a torn write, or corruption.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <absl/functional/function_ref.h>
#include <absl/status/statusor.h>

#include "proto/batch.h"
#include "storage/durable/segment_format.h"

namespace troupe::storage {

// What the vote file says about the end of the log (vote_file.h).
struct noted_end {
  log_id durable;  // the log was durable at least up to here
  // No later entry was acknowledged. Otherwise the note may be older than the log.
  bool is_exact = false;
};

struct scan_result {
  // The end of the last batch or mark.
  uint64_t end = 0;
  // The end of the log there.
  log_tail tail;
  // The bytes after `end` are neither a batch nor zeros, and nothing shows that they were ever
  // durable: the last write was interrupted.
  bool torn = false;
  // The last thing before `end` is a mark.
  bool marked = false;
  // The offset of the last mark, or 0. Nothing proves that the bytes from there on are durable.
  uint64_t proven = 0;
  // Marks that are corrupt between intact batches.
  std::vector<mark> corrupt_marks;
  // Not ok: bytes after `end` that were once durable are corrupt, or unreadable bytes there may
  // have been durable; kDataLoss, with path and offset.
  absl::Status damage;
};

// `content` is the whole file, `header` its decoded header. Verifies every batch (its bytes, its
// checksum chain, its index) and gives it to `visit` with its offset, up to the end or the first
// corruption. In a sealed segment every byte was once durable; in the newest one everything before
// a mark, and all entries up to `noted`.
//
// kUnimplemented when an intact batch has an unknown version.
absl::StatusOr<scan_result> scan_segment(
    const std::string& path, const file_content& content, const segment_header& header, bool newest,
    const noted_end& noted, absl::FunctionRef<void(uint64_t offset, const batch_ptr& batch)> visit);

struct readable_end {
  log_tail tail;  // empty when nothing is readable
  // How many more entries there can be, where unreadable bytes follow the last batch or mark.
  uint64_t max_hidden_entries = 0;
};

// The end of the log as far as it is readable after corruption, from `from` on: batches can begin
// again after a mark. Only the sequence and the incarnation of `segment` matter.
readable_end last_readable(const file_content& content, const segment_header& segment,
                           uint64_t from);

// Gives each intact batch in `piece` to `visit`, wherever it begins, even if it was never durable
// or is only part of another batch's commands. `segment` as of last_readable.
void visit_readable(const file_piece& piece, const segment_header& segment,
                    absl::FunctionRef<void(uint64_t offset, const batch_ptr& batch)> visit);

// True when the readable bytes show that nothing was ever durable after the header.
bool holds_nothing(const file_content& content);

// The batch at the start of `rest`. kDataLoss when it is corrupt or incomplete, kUnimplemented when
// it has an unknown version.
absl::StatusOr<batch_ptr> batch_at(std::string_view rest);

// True when all of `bytes` are zero.
bool all_zero(std::string_view bytes);

}  // namespace troupe::storage
