#include "tools/node/kv/store/memory/memory_pages.h"

#include "proto/check.h"
#include "tools/node/kv/format/plain_bytes.h"
#include "tools/node/kv/store/memory/table_view.h"

namespace troupe::kv {
namespace {

page_id id_in(std::string_view name) { return plain_at<page_id>(name.data()); }

// Fibonacci hashing gives consecutive numbers buckets of their own, and each other record in a
// bucket would be one more miss of the processor's cache.
uint64_t hash_of_id(page_id id) { return static_cast<uint64_t>(id) * 0x9e3779b97f4a7c15 >> 16; }

uint64_t hash_of_name(std::string_view name) { return hash_of_id(id_in(name)); }

// Most changes add or remove an entry, and should not move the page to another block.
constexpr size_t least_step = 128;

}  // namespace

memory_pages::memory_pages() : pages(this), records_(nullptr, hash_of_name, least_step) {}

// As the table's, without its calls: a command may look up dozens of pages.
inline record*& memory_pages::link_to(page_id id) {
  record** link = &records_.buckets_[records_.bucket_of(hash_of_id(id))];
  while (*link != nullptr && id_in((*link)->key()) != id) link = &(*link)->next;
  return *link;
}

std::optional<std::string_view> memory_pages::find(page_id id) {
  // A search steps from slot to slot, so it would wait for each line of the cache in turn.
  constexpr size_t line = 64, usual_page = 768;
  if (const record* first = records_.buckets_[records_.bucket_of(hash_of_id(id))]) {
#pragma GCC unroll 16
    for (size_t at = 0; at < usual_page; at += line)
      __builtin_prefetch(reinterpret_cast<const char*>(first) + at);
  }
  const record* found = link_to(id);
  return found != nullptr ? std::optional(found->value()) : std::nullopt;
}

void memory_pages::write(page_id id, std::string_view bytes) { records_.put(as_bytes(id), bytes); }

char* memory_pages::edit(page_id id) {
  record& page = *link_to(id);
  const bool is_needed = records_.view_ != nullptr && records_.view_->needs(page);
  return is_needed ? patch(id, 0, 0, {}) : page.value_to_edit();
}

char* memory_pages::patch(page_id id, size_t first, size_t count, std::string_view part) {
  record*& link = link_to(id);
  records_.splice(link, first, count, part, {});
  return link->value_to_edit();
}

void memory_pages::remove(page_id id) { records_.erase(as_bytes(id)); }

void memory_pages::on_missing(page_id) {
  TROUPE_CHECK(false, "a collection refers to a page that does not exist");
  __builtin_unreachable();
}

}  // namespace troupe::kv
