// What the commands on hashes, sets and sorted sets have in common, also with SCAN.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/functional/function_ref.h"
#include "tools/node/kv/engine/call.h"
#include "tools/node/kv/types/dictionary.h"

namespace troupe::kv {

struct scan_options {
  int64_t count = 10;
  std::optional<std::string_view> pattern;
  std::string_view type;    // only SCAN has it; empty: any
  bool names_only = false;  // NOVALUES of HSCAN
};
// The words from `first` on. Nothing: the reply is an error.
std::optional<scan_options> read_scan_options(call& c, size_t first, bool of_keys);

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
// The reply to HRANDFIELD or ZRANDMEMBER. `show` adds the name at a rank, and maybe its value.
void show_random(call& c, uint64_t size, int64_t count,
                 absl::FunctionRef<void(uint64_t rank, bool with_value)> show);

// SREM and ZREM.
template <class Collection>
void remove_members(call& c) {
  auto members = c.open<Collection>(c[1]);
  if (!members) return;
  int64_t removed = 0;
  for (size_t i = 2; i < c.size(); ++i) removed += members->erase(c[i]) ? 1 : 0;
  if (removed > 0) c.keep(c[1], *members);
  c.reply.integer(removed);
}

}  // namespace troupe::kv
