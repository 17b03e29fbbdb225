// The part of read_value.h for streams. It leaves out when a consumer was last seen, and what Redis
// remembers for XADD with IDMP.
#pragma once

#include "tools/node/kv/rdb/format.h"
#include "tools/node/kv/rdb/input.h"
#include "tools/node/kv/rdb/rebuilder.h"

namespace troupe::kv::rdb {

void read_stream(input& in, type of, rebuilder& out);

}  // namespace troupe::kv::rdb
