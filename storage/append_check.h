// What every engine refuses, with the same errors. Above all, the batches of an append continue the
// log without a gap and without a fork.
#pragma once

#include <span>

#include <absl/status/status.h>

#include "proto/batch.h"

namespace troupe::storage {

// kFailedPrecondition, naming the batch, when a batch does not continue the one before it.
absl::Status check_follows(const log_tail& tail, std::span<const batch_ptr> batches);
absl::Status check_follows(const log_tail& tail, const batch& next);
// kOutOfRange unless a log with these ends holds the entry at `index`.
absl::Status check_in_log(const log_tail& purged, const log_tail& tail, log_index index);
// The error of a truncation after `last`, where no batch ends.
absl::Status no_batch_ends_at(log_index last);

}  // namespace troupe::storage
