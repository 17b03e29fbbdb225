// A shorter form of a small sorted set, which only table.h sees.
//
// The value of such a set has each member and each score twice, and a hash (types/sorted_set.h).
// Snapshots, digests and the quota depend on those bytes, so they are made again when they are
// read.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace troupe::kv {

// Takes any bytes. False, with anything in `packed`: they are not those of a sorted set that has no
// pages and short members.
bool pack_sorted_set(std::string_view value, std::string& packed);
// Returns the value, which is in `buffer`.
std::string_view unpack_sorted_set(std::string_view packed, std::string& buffer);
size_t unpacked_size(std::string_view packed);

}  // namespace troupe::kv
