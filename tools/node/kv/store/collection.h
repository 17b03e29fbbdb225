// What a store keeps for a collection: the log entry that changed it last, and the roots of its
// trees.
#pragma once

#include <cstring>
#include <string>
#include <string_view>

#include "proto/ids.h"
#include "tools/node/kv/store/tree.h"

namespace troupe::kv {

inline std::string_view roots_of(std::string_view collection) {
  return collection.substr(sizeof(log_index));
}

// Different after each change, so a client that watches the key notices it.
inline std::string_view mark_of(std::string_view collection) {
  return collection.substr(0, sizeof(log_index));
}

inline std::string new_collection(log_index changed) {
  return {reinterpret_cast<const char*>(&changed), sizeof changed};
}

}  // namespace troupe::kv
