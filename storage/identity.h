// The identity of a data directory: which node owns it. The file is written last when a directory
// is set up, so its presence means that vote and log are complete. It is never written again.
#pragma once

#include <optional>
#include <string>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "../proto/ids.h"
#include "env/env.h"

namespace troupe::storage {

// Files contain it as it is, so its layout is a part of the format.
struct identity {
  node_id node;
  // A random number, drawn when the directory was set up. It reveals files copied from another
  // directory, and keeps clients from forging marks (segment_format.h).
  uint64_t incarnation = 0;

  bool operator==(const identity&) const = default;
};

inline constexpr char identity_file[] = "identity";
// The name of the same file while the directory is being set up.
inline constexpr char unfinished_identity_file[] = "identity.new";

// Nothing when there is no identity. kDataLoss when it is corrupt, kUnimplemented when a newer
// Troupe wrote the directory.
absl::StatusOr<std::optional<identity>> read_identity(env& files, const std::string& dir);

// To set up a directory: begin, make everything else durable, finish. Each step is durable when it
// returns. A directory that has only the unfinished file may be set up again from the beginning.
absl::Status begin_identity(env& files, const std::string& dir, const identity& id);
absl::Status finish_identity(env& files, const std::string& dir);

}  // namespace troupe::storage
