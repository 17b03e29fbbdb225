// Turns a value in any of RDB's encodings into ordinary commands of bounded length.
//
// Where the key does not exist, none of them fails; HSETEX needs machine version 2. An empty
// collection has none, unless it is a stream. Some may have been made before an error is found, so
// check the bytes in a pass of its own.
#pragma once

#include <string_view>

#include "tools/node/kv/rdb/format.h"
#include "tools/node/kv/rdb/input.h"
#include "tools/node/kv/rdb/rebuilder.h"

namespace troupe::kv::rdb {

// `in` gets the errors, those of `sink` too. `version` is that of the file or payload.
void read_value(input& in, uint64_t version, type of, std::string_view key, command_sink sink);

}  // namespace troupe::kv::rdb
