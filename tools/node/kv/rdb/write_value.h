// Writes the values of a database in RDB, with memory for a few elements.
#pragma once

#include <cstdint>

#include "tools/node/kv/rdb/format.h"
#include "tools/node/kv/rdb/output.h"
#include "tools/node/kv/store/store.h"

namespace troupe::kv::rdb {

// The encoding that write_value() uses for what data.find() returned last.
type type_for(database& data, const database::value& value);

// `value` is what data.find() returned last, and `time_offset` as in `context`. Ends early when
// `out` has failed.
void write_value(database& data, const database::value& value, int64_t time_offset, output& out);

}  // namespace troupe::kv::rdb
