// The keys of entities: their limits, their shards, and the messages that list them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <caf/error.hpp>

#include "../../runtime/compat/type_ids.h"
#include "../../types/describe.h"

namespace troupe {

// They decide what is applied, so all nodes and versions must have the same numbers.
struct entity_limits {
  static constexpr size_t key_bytes = 1024, state_bytes = 128 << 10, call_bytes = 128 << 10;
  static constexpr uint32_t listed_keys = 1000;
  static constexpr size_t task_bytes = 1 << 20;  // and its result
  // A row has the limit of a state. One handler reads and writes at most the last two.
  static constexpr size_t row_key_bytes = 2048;
  static constexpr size_t read_row_bytes = 16 << 20, written_row_bytes = 32 << 20;
};

// Asks for the first keys that begin with `prefix` and come after `after`.
struct list_entities {
  std::string prefix = {}, after = {};
  uint32_t limit = entity_limits::listed_keys;

  friend auto inspect(auto& f, list_entities& m) {
    return TROUPE_FIELDS(f, m.prefix, m.after, m.limit);
  }
};

struct entity_keys {
  std::vector<std::string> keys;  // sorted by their bytes
  bool has_more = false;          // ask again, after the last one

  friend auto inspect(auto& f, entity_keys& m) { return TROUPE_FIELDS(f, m.keys, m.has_more); }
};

namespace entity_detail {

inline constexpr size_t max_shards = 256;
// The log name of a type of row has this between those of its owner and of its struct.
inline constexpr char row_infix[] = "/row/";

template <class E>
constexpr size_t shard_count() {
  if constexpr (requires { E::shard_count; }) {
    static_assert(E::shard_count >= 1 && E::shard_count <= max_shards &&
                      (E::shard_count & (E::shard_count - 1)) == 0,
                  "shard_count must be a power of two, up to 256");
    return E::shard_count;
  }
  return 16;
}

// Stored data depends on these three.
size_t shard_of(std::string_view key, size_t shards);
const std::string& group_of_shard(size_t shard);
std::string kind_of_shards(size_t shards);
// 0 for any other kind.
size_t shards_of_kind(std::string_view kind);

// These return no error if the input is within the limits.
caf::error check_key(std::string_view key);
caf::error check_listing(const list_entities& m);
// Also that the key belongs to this group. A machine without a group takes all keys.
caf::error check_own_key(std::string_view key, std::string_view group, size_t shards);

}  // namespace entity_detail
}  // namespace troupe

// The last ids before those of tests.
TROUPE_MESSAGE_TYPES(troupe::compat::first_test_type_id - 2, troupe::list_entities,
                     troupe::entity_keys);
