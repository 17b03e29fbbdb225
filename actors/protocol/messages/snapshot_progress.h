// The progress of a snapshot that is being made, sent, received or loaded.
#pragma once

#include <cstdint>

namespace troupe {

struct snapshot_progress {
  uint64_t bytes = 0;  // so far
  uint64_t size = 0;   // in all; while one is being made, the size of the previous one, or 0

  explicit operator bool() const { return bytes != 0 || size != 0; }
  bool operator==(const snapshot_progress&) const = default;
};

}  // namespace troupe
