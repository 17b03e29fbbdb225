// How fresh the answer to a read must be.
#pragma once

#include <cstdint>

namespace troupe {

enum class read_mode : uint8_t {
  linearizable = 0,  // sees every write that was acknowledged before it was sent (ReadIndex)
  stale = 1,         // what this node has applied; no other node is asked
  // Like linearizable, but the leader does not ask its followers. Safe within the bound on clock
  // drift.
  lease = 2,
  follower = 3,  // like linearizable: this node answers after it asked the leader how far to apply
};

}  // namespace troupe
