// A snapshot on the disk (thesis 5.1): the state of a machine after one entry of the log, and what
// else the log said up to there. A node sends the file as it is, so copies have the same bytes.
//
// Header, blocks of state, end; FORMAT.md has the bytes. Each checksum covers the one before it, so
// a block that is corrupt, missing, or from another snapshot is detected. A snapshot with links
// (links.h) leaves bytes out of its own file, and is read as if it had them.
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <absl/functional/function_ref.h>
#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "../../proto/ids.h"
#include "../../proto/machine_entries.h"
#include "../env/env.h"
#include "links.h"

namespace troupe::storage {

// What a snapshot covers.
struct snapshot_meta {
  log_tail last;           // the last entry that is covered
  log_id membership_at;    // the entry of the effective membership,
  std::string membership;  // and its bytes, as in the log
  uint64_t cluster = 0;    // checksum of the batch that began the log
  // Set in the seed of a restored or recovered cluster (seed.h): its state ends at this entry of
  // the old cluster, and a second section has the batches that followed. 0: the state is empty.
  std::optional<log_index> seed_state = std::nullopt;
  machine_version version = {};  // of the state; the batches of a seed may switch to later ones

  bool operator==(const snapshot_meta&) const = default;
};

// Writes a new snapshot file from the first byte to the last.
class snapshot_writer {
 public:
  // The state in one block.
  static constexpr size_t block_size = 256 << 10;
  // Syncs after this many bytes: one sync of a large file would delay those of the log.
  static constexpr uint64_t sync_distance = 4 << 20;

  static absl::StatusOr<std::unique_ptr<snapshot_writer>> create(env& files,
                                                                 const std::string& path,
                                                                 const snapshot_meta& meta);
  // Writes a file with the header of a snapshot but without its state. Durable, except for its
  // name.
  static absl::Status write_header(env& files, const std::string& path, const snapshot_meta& meta);

  // Keeps so many bytes of the disk for the file, if it has them, so that nobody else takes them
  // while the file is written. finish() gives the rest back.
  absl::Status reserve(byte_count likely_size);
  absl::Status add(std::string_view state);
  // Lets add_from() link files. Not for a seed.
  void link_with(link_writer links) { links_.emplace(std::move(links)); }
  // Adds bytes that a file which never changes has at `place`. True if the snapshot links that
  // file, false if it has copied them.
  absl::StatusOr<bool> add_from(std::string_view state, const file_place& place);
  // Ends the state of a seed. What is added next is its second section.
  absl::Status end_section();
  // Durable when it returns, except for the file's name.
  absl::Status finish();
  uint64_t size() const { return size_; }

 private:
  explicit snapshot_writer(std::unique_ptr<file> to) : file_(std::move(to)) {}

  absl::Status begin(const snapshot_meta& meta, uint32_t flags);
  absl::Status write(std::string_view bytes);
  absl::Status fill_blocks(std::string_view state, bool linked);
  absl::Status write_block();
  absl::Status write_links(link_writer& links);

  const std::unique_ptr<file> file_;
  uint64_t size_ = 0;
  uint64_t synced_ = 0;
  uint64_t reserved_ = 0;
  uint64_t state_size_ = 0;
  uint64_t chain_ = 0;  // the last checksum that was written
  std::string block_;   // not full yet
  std::string header_;  // without its checksum
  std::optional<link_writer> links_;
  std::vector<std::pair<size_t, size_t>> linked_;  // offsets and lengths in block_
};

// Reads a snapshot file and verifies everything that it returns.
class snapshot_reader {
 public:
  // kDataLoss, with path and offset, when the file is corrupt or not a snapshot; kUnimplemented
  // when a newer Troupe wrote it. The reader holds the file (file::hold), so it can read to the end
  // although the snapshot is replaced. It releases `held` after it has closed the file.
  static absl::StatusOr<std::unique_ptr<snapshot_reader>> open(
      env& files, const std::string& path, std::shared_ptr<const void> held = nullptr);
  // For a pipe: reads each byte once and in order. size() and name() are known only after the last
  // block, and verify() works once.
  static absl::StatusOr<std::unique_ptr<snapshot_reader>> open_stream(std::unique_ptr<file> from);
  // Reads a file that write_header made. open() refuses such a file, and this function all others.
  static absl::StatusOr<snapshot_meta> read_header_of(env& files, const std::string& path);

  const snapshot_meta& meta() const { return meta_; }
  uint64_t size() const { return size_; }
  link_set links() const { return links_; }
  // The name according to the file itself; verify() checks it.
  snapshot_name name() const { return {meta_.last.last, size_, end_}; }
  // Any bytes of the file, fewer only at its end; not verified.
  absl::StatusOr<std::string> raw(uint64_t offset, uint64_t length) const {
    return file_->read(offset, length);
  }
  // Reads all blocks from the first on, and returns to the first. Calls `go_on` before each block;
  // kCancelled when that returns false. Other errors as of open.
  absl::Status verify(absl::FunctionRef<bool()> go_on = [] { return true; });
  // The offset of the next block.
  uint64_t position() const { return at_; }
  // The next block of the state; empty after the last one, when the end is valid. Errors as of
  // open.
  absl::StatusOr<std::string> next();
  // The same for the second section of a seed, after it has skipped what is left of the state.
  absl::StatusOr<std::string> next_after_state();

 private:
  explicit snapshot_reader(std::unique_ptr<file> from) : file_(std::move(from)) {}

  static absl::StatusOr<std::unique_ptr<snapshot_reader>> open_as(env& files,
                                                                  const std::string& path,
                                                                  uint32_t flags);
  absl::Status read_header(uint32_t flags);
  absl::Status join(std::string header);
  absl::Status read_end();
  absl::StatusOr<std::string> read_block();
  bool ended() const { return sections_ == (meta_.seed_state ? 2 : 1); }
  absl::Status damaged(const char* what) const;
  void rewind();

  std::shared_ptr<const void> held_;  // declared before the file, so released after it
  std::unique_ptr<file> file_;
  snapshot_meta meta_;
  link_set links_ = link_set::none;
  uint64_t size_ = 0;
  uint64_t end_ = 0;    // the checksum at the end of the file
  uint64_t begin_ = 0;  // the offset where the header ends,
  uint64_t seed_ = 0;   // and the header's checksum
  uint64_t at_ = 0;
  uint64_t state_size_ = 0;
  uint64_t chain_ = 0;
  int sections_ = 0;  // that were read to their end
};

}  // namespace troupe::storage
