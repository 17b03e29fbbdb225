// One segment file of the log: a header, then batches with marks between them (segment_format.h),
// then zeros that were written ahead, or the old bytes of a reused file.
//
// An fdatasync after overwriting zeros is twice as fast as one after growing the file or filling
// space that is merely allocated: no metadata has to be journaled (README.md has numbers).
//
// Keeps 24 bytes in memory for each 64 KiB (sparse_index.h). Only the newest segment of a log is
// written. Not thread-safe. After an error of a writing function the object can only be read.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include <absl/functional/function_ref.h>
#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "proto/batch.h"
#include "storage/durable/segment_format.h"
#include "storage/durable/segment_scan.h"
#include "storage/durable/segment_walk.h"
#include "storage/durable/sparse_index.h"
#include "storage/env/env.h"

namespace troupe::storage {

struct segment_options {
  // A segment is sealed when the next batch would make it larger; a larger batch gets a segment of
  // its own.
  byte_count size = MiB(64);
  // The space that a segment takes on the disk: its last mark may end after `size`.
  uint64_t room() const { return size.value + mark::size; }
  // How much is zeroed at a time.
  byte_count zero_ahead = MiB(1);
};

class segment {
 public:
  // Makes a new file in `dir` that holds `header` and no batch. File and name are durable when it
  // returns, so a segment without a whole header never held anything. `from`, if not empty, names
  // an empty file with allocated space that becomes the segment.
  static absl::StatusOr<std::unique_ptr<segment>> create(env& files, const std::string& dir,
                                                         const segment_header& header,
                                                         const segment_options& options,
                                                         std::string_view from = {});
  // The same in the file at `spare`, whose name is durable.
  static absl::StatusOr<std::unique_ptr<segment>> reuse(env& files, const std::string& dir,
                                                        segment_header header,
                                                        const segment_options& options,
                                                        const std::string& spare);
  // Makes a new file at `path`, which is no part of the log before replace(). Nothing is durable.
  static absl::StatusOr<std::unique_ptr<segment>> create_copy(env& files, const std::string& path,
                                                              const segment_header& header,
                                                              const segment_options& options);
  // Opens an existing file. Verifies each batch and gives it to `visit`. In the newest segment,
  // cuts off a torn tail and makes everything that remains durable. Reads the file into `memory`,
  // which the next segment can use again. Errors as of scan_segment.
  static absl::StatusOr<std::unique_ptr<segment>> recover(
      std::unique_ptr<file> from, const segment_header& header, const segment_options& options,
      bool newest, const noted_end& noted, std::string& memory,
      absl::FunctionRef<void(const batch_ptr&)> visit);

  const std::string& path() const { return file_->path(); }
  const segment_header& header() const { return header_; }
  // The index that the first batch has or will have.
  log_index first() const { return header_.previous.last.index.next(); }
  // The end of the log in this segment.
  const log_tail& tail() const { return tail_; }
  // How many of these batches still fit. An empty segment takes at least one.
  size_t room_for(std::span<const batch_ptr> batches) const;

  // Readable when it returns, durable after sync(). Precondition: the batches continue tail().
  absl::Status append(std::span<const batch_ptr> batches);
  // Makes what was appended durable and leaves a mark that says so.
  absl::Status sync();
  // Removes everything after `last`, which is the end of a batch or of the previous segment.
  // Durable when it returns: old bytes never follow what is appended next.
  absl::Status cut(log_index last);
  // Writes a mark and syncs it. Precondition: everything before it is durable.
  absl::Status confirm();
  // Releases the space that was allocated ahead, apart from the next `keep` bytes; returns how
  // much. Precondition: everything is durable.
  absl::StatusOr<uint64_t> lend(uint64_t keep);
  // Where the next batch begins.
  uint64_t end() const { return end_; }
  // Allocates it again, unless it was taken meanwhile.
  absl::Status take_back() { return allocate_again(options_.room()); }
  // Releases the space that was zeroed and allocated ahead, and makes everything durable. The last
  // write.
  absl::Status seal();
  // Gives a sealed copy the name of the segment with its sequence. Durable when it returns.
  absl::Status replace(env& files, const std::string& dir);

  // Reading. kDataLoss, with path and offset, when the bytes are not those that were written.
  // Precondition: the entry is in this segment.

  // The batch that holds `index`.
  absl::StatusOr<batch_ptr> find(log_index index);
  // Adds batches to `to`, starting with the one that contains `from` and ending before `stop`, as
  // long as `to` holds no more than `most` bytes; the first one always fits.
  absl::Status read(log_index from, log_index stop, byte_count most, std::vector<batch_ptr>* to);
  struct checked {
    log_index next;  // the first entry that was not
    byte_count bytes;
  };
  // Checks about `most` bytes from `from` on, at least one batch. Repairs corrupt marks and, with
  // the first batch, a corrupt header.
  absl::StatusOr<checked> check(log_index from, byte_count most);

 private:
  segment(std::unique_ptr<file> file, const segment_header& header, const segment_options& options);

  segment_walk walk(log_index from, uint64_t piece);
  absl::Status check_header();
  absl::Status check_from(size_t place);
  absl::Status mend(uint64_t offset, const std::string& with);
  uint64_t end_of(size_t place) const;
  absl::Status rewrite_from(uint64_t begin, const file_content& content);
  absl::Status settle_end(const file_content& content, const scan_result& scanned);
  absl::Status write_at_end(std::string_view bytes);
  absl::Status allocate_again(uint64_t until);
  absl::Status zero_ahead(uint64_t written);
  absl::Status leave_mark();

  std::unique_ptr<file> file_;
  const segment_header header_;
  const segment_options options_;
  sparse_index places_;
  log_tail tail_;
  uint64_t end_ = segment_header::block_size;  // of the last batch or mark
  uint64_t zeroed_ = end_;  // the file holds zeros or old bytes from end_ to here
  bool dirty_ = false;      // something was written since the last sync
  std::string gathered_;    // scratch for append
};

}  // namespace troupe::storage
