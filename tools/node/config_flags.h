// The flags that make a node_config: timing, limits and compaction.
#pragma once

#include "absl/status/statusor.h"
#include "actors/node_config.h"

namespace troupe::tools {

// An error begins with a flag that was given.
absl::StatusOr<node_config> read_config();

}  // namespace troupe::tools
