// Reads the data directory of a stopped node.
#pragma once

#include <memory>
#include <string>

#include <absl/functional/function_ref.h>
#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "storage/durable/durable_storage.h"
#include "storage/snapshots/snapshot_store.h"

namespace troupe::storage {

// Opens the directory as its node would: reads and checks every byte that counts, removes what a
// crash left, and repairs a corrupt copy of the vote. Never sets up a new directory.
//
// kNotFound when `dir` holds no node's data; kFailedPrecondition while a node uses it; otherwise as
// durable_storage::open. `files` must outlive the result.
absl::StatusOr<std::unique_ptr<durable_storage>> open_for_verification(env& files,
                                                                       const std::string& dir);

// Null for a node that runs without snapshots, whose directory must stay without them.
absl::StatusOr<std::unique_ptr<snapshot_store>> open_snapshots_if_any(env& files,
                                                                      const std::string& dir);

// Gives each intact batch in the log segments of `dir` to `visit`, in order, whatever is corrupt
// around it. Changes nothing.
absl::Status visit_intact(env& files, const std::string& dir,
                          absl::FunctionRef<void(const batch_ptr&)> visit);

}  // namespace troupe::storage
