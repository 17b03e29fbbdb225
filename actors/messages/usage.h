// What a node does for its clients, for monitors.
#pragma once

#include <cstdint>
#include <optional>

#include "proto/ids.h"

namespace troupe {

struct usage {
  // Since the node started. Every node applies each write; a read counts where it is answered.
  uint64_t writes = 0, reads = 0;
  std::optional<uint64_t> keys;  // machine::operation_counts
  // raft::report_usage
  std::optional<uint64_t> clients;
  byte_count memory;  // 0: not known

  bool operator==(const usage&) const = default;
};

}  // namespace troupe
