// What the groups of a host take of its disk.
#pragma once

#include <cstdint>

#include "../../proto/ids.h"

namespace troupe::storage {

struct group_usage {
  uint64_t commits = 0;  // syncs of the journal, probes aside
  byte_count pending;    // in memory and not yet in the groups' files
  byte_count free;       // on the disk beyond that, as of the last commit or probe
  bool full = false;
};

}  // namespace troupe::storage
