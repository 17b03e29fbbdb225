#include "tools/kv/store/memory/memory_pages.h"

#include <cstring>

#include "proto/check.h"

namespace troupe::kv {
namespace {

std::string_view name_of(const page_id& id) {
  return {reinterpret_cast<const char*>(&id), sizeof id};
}

// Fibonacci hashing gives consecutive numbers buckets of their own, and each other record in a
// bucket would be one more miss of the processor's cache.
uint64_t hash_of_name(std::string_view name) {
  uint64_t number = 0;
  std::memcpy(&number, name.data(), sizeof number);
  return number * 0x9e3779b97f4a7c15 >> 16;
}

}  // namespace

memory_pages::memory_pages() : records_(nullptr, hash_of_name) {}

std::optional<std::string_view> memory_pages::find(page_id id) {
  const uint64_t hash = hash_of_name(name_of(id));
  // A search steps from slot to slot, so it would wait for each line of the cache in turn.
  constexpr size_t line = 64, usual_page = 768;
  if (const record* first = records_.buckets_[records_.bucket_of(hash)])
    for (size_t at = 0; at < usual_page; at += line)
      __builtin_prefetch(reinterpret_cast<const char*>(first) + at);
  const record* found = records_.link_to(name_of(id), hash);
  return found != nullptr ? std::optional(found->value()) : std::nullopt;
}

void memory_pages::write(page_id id, std::string_view bytes) { records_.put(name_of(id), bytes); }

void memory_pages::patch(page_id id, size_t first, size_t count, std::string_view part) {
  records_.splice(records_.link_to(name_of(id)), first, count, part, {});
}

void memory_pages::remove(page_id id) { records_.erase(name_of(id)); }

void memory_pages::on_missing(page_id) {
  TROUPE_CHECK(false, "a collection refers to a page that does not exist");
  __builtin_unreachable();
}

}  // namespace troupe::kv
