// Finds the log in a data directory at the start: which segments count, whether they fit together,
// and what a crash left behind.
#pragma once

#include <deque>
#include <memory>
#include <string>

#include <absl/functional/function_ref.h>
#include <absl/status/statusor.h>

#include "storage/durable/segment.h"
#include "storage/env/env.h"
#include "storage/identity.h"

namespace troupe::storage {

// The segments of the log in `dir`, oldest first, at least one; only the last may be written.
// Verifies every batch and gives it to `visit` in order. The log was durable at least up to
// `noted`.
//
// Repairs what a crash leaves: removes a newest segment that was never finished and segments that a
// reset made void, and cuts a torn tail. Everything that remains is durable when this returns.
//
// kDataLoss, naming file and offset, when anything else is wrong: a segment is missing, corrupt,
// unreadable where it may hold entries, or from another node. Nothing is changed then.
// kUnimplemented when a newer Troupe wrote it.
absl::StatusOr<std::deque<std::unique_ptr<segment>>> recover_segments(
    env& files, const std::string& dir, const identity& owner, const segment_options& options,
    const noted_end& noted, absl::FunctionRef<void(const batch_ptr&)> visit);

}  // namespace troupe::storage
