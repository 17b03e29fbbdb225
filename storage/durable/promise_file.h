// The promise file: how far a log went before corruption took its end. Other nodes rely on those
// entries until the log is as long again. Written before a corrupt log is cut (log_repair.h).
//
// One small file in the data directory, written under another name, synced and renamed.
#pragma once

#include <optional>
#include <string>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "storage/env/env.h"
#include "storage/identity.h"
#include "storage/log_storage.h"

namespace troupe::storage {

inline constexpr char promise_file_name[] = "promise";

// Nothing when there is no such file. kDataLoss when it is corrupt or from another directory,
// kUnimplemented when a newer Troupe wrote it.
absl::StatusOr<std::optional<lost_entries>> read_promise(env& files, const std::string& dir,
                                                         const identity& owner);
// Durable when it returns. Replaces an older one.
absl::Status write_promise(env& files, const std::string& dir, const identity& owner,
                           const lost_entries& lost);

}  // namespace troupe::storage
