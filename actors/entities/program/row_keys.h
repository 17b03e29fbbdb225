// The keys of rows, as bytes that sort as the keys do. They are in logs, so this never changes.
#pragma once

#include <string>
#include <string_view>

#include "../../types/describe.h"

namespace troupe::entity_detail {

// Both take the schema of the key. `encoded` has the bytes of the codec.
std::string to_ordered_key(const codec::schema& type, std::string_view encoded);
std::string from_ordered_key(const codec::schema& type, std::string_view ordered);

// Names the key's type in the description of a row_of, so that no release can change it. The result
// lives until the process ends.
const codec::description& with_key_type(const codec::description& row, const codec::schema& key);

}  // namespace troupe::entity_detail
