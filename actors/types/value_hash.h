// A hash by which a repeated message is recognized, also if another release of the program has
// encoded it. So a field with its initial value does not count, nor does the order in a set or map.
// Snapshots have these hashes.
#pragma once

#include <cstdint>
#include <string_view>

#include "actors/types/schema.h"

namespace troupe::codec {

// The value must be readable.
uint64_t hash_of_value(const schema& type, std::string_view bytes);

}  // namespace troupe::codec
