// How many keys of read commands existed, and how many did not, for INFO.
//
// Not part of the replicated state. One thread at a time.
#pragma once

#include <cstdint>

#include "tools/kv/engine/context.h"
#include "tools/kv/engine/registry.h"
#include "tools/kv/engine/reply_builder.h"

namespace troupe::kv {

struct hit_counts {
  uint64_t hits = 0, misses = 0;

  // Call it after the command. It looks at `data` and not at the buffer of a transaction, whose
  // budget it must not use.
  void add(store& data, const context& c, const invocation& read, const reply_builder& reply);
};

}  // namespace troupe::kv
