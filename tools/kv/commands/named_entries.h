// What the commands on hashes, sets and sorted sets have in common.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/functional/function_ref.h"
#include "tools/kv/engine/call.h"
#include "tools/kv/types/dictionary.h"

namespace troupe::kv {

// HSCAN and its kin: the words are key, cursor and options. `show` adds an entry to the reply, as
// `elements` elements.
bool read_cursor(call& c, int64_t& cursor);
void scan(
    call& c, int64_t cursor, const dictionary& of, uint64_t elements,
    absl::FunctionRef<void(dictionary::entry)> show,
    absl::FunctionRef<bool(std::string_view name)> hides = [](std::string_view) { return false; });

// HRANDFIELD and its kin: a count may follow the key, and an option the count. False: the reply is
// an error.
bool read_count(call& c, int64_t& count);
bool read_count(call& c, int64_t& count, std::string_view option);
// Ranks below `size`, at random: `count` different ones, or all of them. Of a negative count, as
// many as it says, and some may be the same. Nothing: they cannot fit, and the reply says so.
std::optional<std::vector<uint64_t>> draw(call& c, uint64_t size, int64_t count);

}  // namespace troupe::kv
