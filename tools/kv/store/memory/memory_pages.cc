#include "tools/kv/store/memory/memory_pages.h"

#include <algorithm>

#include "proto/check.h"

namespace troupe::kv {
namespace {

std::string_view name_of(const page_id& id) {
  return {reinterpret_cast<const char*>(&id), sizeof id};
}

}  // namespace

std::optional<std::string_view> memory_pages::find(page_id id) {
  const record* found = records_.link_to(name_of(id));
  if (found == nullptr) return std::nullopt;
  // A search steps from slot to slot, so it would wait for each line of the cache in turn.
  const auto page = found->value();
  for (size_t at = 64; at < std::min<size_t>(page.size(), 1024); at += 64)
    __builtin_prefetch(&page[at]);
  return page;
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
