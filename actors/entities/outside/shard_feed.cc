#include "actors/entities/outside/shard_feed.h"

#include <algorithm>

#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

// A page is made between two batches of writes, so it is small.
absl::Status fill_page(const entity_table& table, const entity_type& type, size_t max_bytes,
                       feed_position& at, change_page& page) {
  const auto& index = table.changes();
  auto erased = index.erased().upper_bound(std::max(at.after, at.began_at));
  size_t bytes = 0;
  const auto add = [&](uint64_t number, const std::string& key, std::optional<std::string> state) {
    at.after = number;
    bytes += cost_of(key) + (state ? state->size() : 0);
    page.states.emplace_back(key, std::move(state));
  };
  const auto add_erasures_before = [&](uint64_t number) {
    for (; erased != index.erased().end() && erased->first < number && bytes < max_bytes; ++erased)
      add(erased->first, erased->second.second, std::nullopt);
  };
  absl::Status failure;
  index.scan_stored(at.after, [&](uint64_t number, const std::string& key) {
    add_erasures_before(number);
    page.has_more = bytes >= max_bytes;
    if (page.has_more) return false;
    auto state = table.load(table.find(key).value(), type);
    if (state.ok())
      add(number, key, *std::move(state));
    else
      failure = absl::UnavailableError(
          absl::StrCat("'", codec::printable_name(key), "': ", state.status().message()));
    return failure.ok();
  });
  if (page.has_more || !failure.ok()) return failure;
  add_erasures_before(UINT64_MAX);
  page.has_more = erased != index.erased().end();
  return absl::OkStatus();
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
