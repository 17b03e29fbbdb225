// For clients that watch keys: what a key is now, and whether keys still are that.
//
// Guards are bytes: for each key, the key and its token as arguments of entry.h. A token is a stamp
// or, from a cluster of version 0, a fingerprint. The number of any database but 0 follows a stamp.
#pragma once

#include <string>
#include <string_view>

#include "tools/node/kv/engine/watches.h"
#include "tools/node/kv/format/entry.h"
#include "tools/node/kv/store/store.h"

namespace troupe::kv {

// Of the value, and of when it expires.
std::string fingerprint_of(database& data, std::string_view key);
// The key's last write, and whether it exists: it may expire, or be flushed, without one.
std::string stamp_of(database& data, std::string_view key, log_index changed);
// Nothing may be wrong with the guards: any bytes are taken, and others than guards do not hold.
bool hold(database& data, const watches& watched, std::string_view guards);

}  // namespace troupe::kv
