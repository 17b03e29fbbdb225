#include "actors/entities/outside/shard_feed.h"

#include <algorithm>

#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

// A page is made between two batches of writes, so it is small.
absl::Status fill_page(const entity_table& table, const entity_type& type, size_t max_bytes,
                       feed_position& at, change_page& page) {
  const auto& index = table.changes();
  auto stored = index.stored().upper_bound(at.after);
  auto erased = index.erased().upper_bound(std::max(at.after, at.began_at));
  for (size_t bytes = 0;;) {
    const bool has_stored = stored != index.stored().end(),
               has_erased = erased != index.erased().end();
    page.has_more = has_stored || has_erased;
    if (!page.has_more || bytes >= max_bytes) return absl::OkStatus();
    auto& [key, state] = page.states.emplace_back();
    if (!has_erased || (has_stored && stored->first < erased->first)) {
      std::tie(at.after, key) = *stored++;
      auto loaded = table.load(table.find(key).value(), type);
      if (!loaded.ok())
        return absl::UnavailableError(
            absl::StrCat("'", codec::printable_name(key), "': ", loaded.status().message()));
      state = *std::move(loaded);
    } else {
      at.after = erased->first;
      key = erased++->second.second;
    }
    bytes += cost_of(key) + (state ? state->size() : 0);
  }
}

}  // namespace

absl::StatusOr<change_page> changes_after(const shard_store& store, const change_query& query) {
  constexpr size_t bytes_of_all_shards = 4 << 20, bytes_of_one_shard = 256 << 10;
  const auto* table = store.table_of(query.type);
  if (table == nullptr || !table->changes().has_begun())
    return absl::UnavailableError("a host's program lacks this type, or its `feed_retention`");
  const auto& index = table->changes();
  const auto& type = store.program().at(query.type);
  auto at = query.from.value_or(feed_position{store.founding(), 0, index.last()});
  change_page page;
  if (at.founding != store.founding() || std::max(at.after, at.began_at) < index.forgotten_up_to())
    return page;
  // A replica that lags could give a key whose erasure the reader is going to skip.
  if (index.last() >= at.began_at)
    TROUPE_TRY(
        fill_page(*table, type,
                  std::min(bytes_of_one_shard, bytes_of_all_shards / store.program().shard_count()),
                  at, page));
  page.next = at;
  page.has_more |= table->has_computed_states();  // they get their numbers when they are logged
  if (!page.states.empty()) page.schema = type.schema;
  return page;
}

}  // namespace troupe::entity_detail
