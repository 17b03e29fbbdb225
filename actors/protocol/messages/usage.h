// What a node does for its clients, for monitors.
#pragma once

#include <cstdint>
#include <optional>

#include "../../../proto/ids.h"

namespace troupe {

// The size of a machine's state, as the machine counts it against its limit.
struct data_use {
  byte_count size;
  byte_count limit;   // 0: none
  bool full = false;  // it refuses commands that add data

  bool operator==(const data_use&) const = default;
};

struct usage {
  // Since the node started. Every node applies each write; a read counts where it is answered.
  uint64_t writes = 0, reads = 0;
  std::optional<uint64_t> keys;  // machine::operation_counts
  // raft::report_usage
  std::optional<uint64_t> clients;
  byte_count memory;                  // 0: not known
  std::optional<data_use> data = {};  // raft::report_data

  bool operator==(const usage&) const = default;
};

}  // namespace troupe
