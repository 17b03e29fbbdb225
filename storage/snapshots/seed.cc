#include "storage/snapshots/seed.h"

#include <algorithm>
#include <utility>

#include "storage/try.h"

namespace troupe::storage {

absl::StatusOr<batch_ptr> seed_batches::next() {
  std::string bytes;
  TROUPE_TRY(fill(bytes, batch::header_size));
  if (bytes.empty()) return nullptr;
  if (bytes.size() == batch::header_size) TROUPE_TRY(fill(bytes, batch::peek_length(bytes)));
  return batch::parse(std::move(bytes));
}

absl::Status seed_batches::fill(std::string& bytes, size_t length) {
  while (bytes.size() < length) {
    if (taken_ == block_.size()) {
      TROUPE_TRY_LET(block_, from_.next_after_state());
      taken_ = 0;
      if (block_.empty()) break;
    }
    const size_t count = std::min(length - bytes.size(), block_.size() - taken_);
    bytes.append(block_, taken_, count);
    taken_ += count;
  }
  return absl::OkStatus();
}

}  // namespace troupe::storage
