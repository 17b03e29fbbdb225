// Clients and nodes in one process: openraft's minimal benchmark, with the same work for Troupe.
#pragma once

#include <cstddef>

#include "absl/status/status.h"

namespace troupe::bench {

// Whether --groups is set.
bool has_groups();
absl::Status measure_calls(size_t members);

}  // namespace troupe::bench
