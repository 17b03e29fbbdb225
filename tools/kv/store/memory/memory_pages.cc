#include "tools/kv/store/memory/memory_pages.h"

#include "proto/check.h"

namespace troupe::kv {
namespace {

std::string_view name_of(const page_id& id) {
  return {reinterpret_cast<const char*>(&id), sizeof id};
}

}  // namespace

std::optional<std::string_view> memory_pages::find(page_id id) {
  const auto found = records_.find(name_of(id));
  if (!found) return std::nullopt;
  return records_.read(*found);
}

void memory_pages::write(page_id id, std::string_view bytes) { records_.put(name_of(id), bytes); }

void memory_pages::remove(page_id id) { records_.erase(name_of(id)); }

void memory_pages::on_missing(page_id) {
  TROUPE_CHECK(false, "a collection refers to a page that does not exist");
  __builtin_unreachable();
}

}  // namespace troupe::kv
