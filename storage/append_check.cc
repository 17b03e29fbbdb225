#include "storage/append_check.h"

#include <absl/strings/str_cat.h>

#include "storage/try.h"

namespace troupe::storage {

absl::Status check_follows(const log_tail& tail, const batch& next) {
  if (next.first_index() != tail.last.index.next())
    return absl::FailedPreconditionError(absl::StrCat("batch at index ", next.first_index().value,
                                                      " after entry ", tail.last.index.value));
  if (next.previous_checksum() != tail.checksum)
    return absl::FailedPreconditionError(
        absl::StrCat("batch at index ", next.first_index().value,
                     " continues another log: it names another batch before it"));
  return absl::OkStatus();
}

absl::Status check_follows(const log_tail& tail, std::span<const batch_ptr> batches) {
  log_tail at = tail;
  for (const auto& batch : batches) {
    TROUPE_TRY(check_follows(at, *batch));
    at = batch->tail();
  }
  return absl::OkStatus();
}

absl::Status check_in_log(const log_tail& purged, const log_tail& tail, log_index index) {
  if (purged.last.index < index && index <= tail.last.index) return absl::OkStatus();
  return absl::OutOfRangeError(absl::StrCat("entry ", index.value, " is not in the log: it holds ",
                                            purged.last.index.next().value, " to ",
                                            tail.last.index.value));
}

absl::Status no_batch_ends_at(log_index last) {
  return absl::InvalidArgumentError(
      absl::StrCat("truncate after ", last.value, ": not the end of a batch in the log"));
}

}  // namespace troupe::storage
