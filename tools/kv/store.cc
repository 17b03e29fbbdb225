#include "tools/kv/store.h"

// Most keys are so short that a call into the library costs as much as their hash.
#define XXH_INLINE_ALL
#include <xxhash.h>

#include "tools/kv/collection.h"

namespace troupe::kv {

uint64_t store::hash_of(std::string_view key) { return XXH3_64bits(key.data(), key.size()) >> 16; }

void store::drop_pages(std::string_view key) {
  const auto old = look_up(key);
  if (old && old->type != value_type::string) tree::drop(*pages_, roots_of(read(*old)));
}

void store::update(std::string_view key, value_type type, std::string_view bytes) {
  has_collections_ = true;
  const auto old = look_up(key);
  const auto expires = old ? old->expires : log_time();
  // What has expired is still there, and is not what the collection was.
  const bool is_new = is_over(expires);
  if (is_new) drop_pages(key);
  if (bytes.empty()) {
    remove(key);
    return;
  }
  write(key, bytes, is_new ? log_time() : expires, type);
}

}  // namespace troupe::kv
