// The part of write_value.h for streams, which have no encoding without listpacks.
#pragma once

#include <cstdint>

#include "tools/node/kv/rdb/output.h"
#include "tools/node/kv/types/stream.h"

namespace troupe::kv::rdb {

// As type::stream_2.
void write_stream(const stream& s, int64_t time_offset, output& out);

}  // namespace troupe::kv::rdb
