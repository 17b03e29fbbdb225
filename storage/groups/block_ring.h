// The blocks of the journal. Each is written twice, in different pages, and names the oldest block
// that recovery needs. A block is overwritten only when a durable one says that it is not needed.
//
// One thread at a time. After an error the object must not be used.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <utility>

#include <absl/functional/function_ref.h>
#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "storage/groups/ring_file.h"

namespace troupe::storage {

class block_ring {
 public:
  using visitor = absl::FunctionRef<absl::Status(std::string_view payload)>;

  // Gives the needed blocks to `visit`, in order. They are durable, in two copies, when it returns.
  // Needs no space. kDataLoss when both copies of one are corrupt and a later block exists.
  // kUnknown, with nothing changed, when unreadable pages may hide both copies of one.
  static absl::StatusOr<block_ring> recover(ring_file from, visitor visit);

  const journal_header& header() const { return file_.header(); }
  // The bytes that no needed block takes.
  uint64_t free() const { return header().capacity() - used_; }
  uint64_t oldest() const { return next_ - sizes_.size(); }
  uint64_t next() const { return next_; }

  // Writes block next() and releases those before `oldest`. Durable when it returns.
  // kResourceExhausted unless space remains for an empty block, which can release the others.
  absl::Status append(std::string_view payload, uint64_t oldest);
  // Where the oldest needed block begins. Positions never wrap.
  uint64_t tail() const { return head_ - used_; }
  // Overwrites the next piece of the released blocks before `position`, an earlier tail(), with
  // zeros. Durable when it returns. True when none of them is left.
  absl::StatusOr<bool> wipe_before(uint64_t position);
  absl::Status probe() { return file_.probe(); }

 private:
  explicit block_ring(ring_file from) : file_(std::move(from)) {}

  ring_file file_;
  std::deque<uint64_t> sizes_;  // of the needed blocks, oldest first
  uint64_t used_ = 0;           // their sum
  uint64_t next_ = 0;           // the sequence of the next block
  uint64_t head_ = 0;           // its position
  uint64_t wiped_ = 0;          // no block before this position is left
  std::string frame_;           // scratch for append
};

}  // namespace troupe::storage
