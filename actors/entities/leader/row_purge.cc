#include "actors/entities/leader/row_purge.h"

#include <optional>
#include <string>
#include <utility>

#include "actors/entities/replica/row_tables.h"

namespace troupe::entity_detail {

bool has_erased_rows(const shard_store& store) {
  const auto* sets = store.table_of(table_of_erased_sets());
  return sets != nullptr && sets->size() != 0;
}

// Each set remembers how far its purge has come, and the leader which set it has reached. On a
// disk, a scan from the beginning would pass over the traces of all that is gone.
std::string purge_some_rows(outcome_maker& maker, const std::string& from) {
  constexpr size_t bytes_per_step = 128 << 10, bytes_per_row = 256;
  const auto& store = maker.draft().store();
  size_t bytes = 0;
  std::string reached;
  store.table_of(table_of_erased_sets())->scan({from}, [&](auto record, const auto& first_left) {
    reached = record;
    const auto set = erased_set::of_record(record);
    purge_step step{set.type, std::string(first_left.bytes), range_of_prefix(set.prefix).before};
    std::optional<std::string> rest;
    store.table_of(set.type)->scan({step.from, step.before}, [&](auto key, const auto& row) {
      if (bytes >= bytes_per_step) rest = key;
      bytes += bytes_per_row + row.bytes.size();
      return !rest;
    });
    if (rest) step.before = *rest;
    maker.add_step(std::move(step));
    maker.add_record(set.record(), std::move(rest));
    return (bytes += bytes_per_row) < bytes_per_step;
  });
  return reached;
}

}  // namespace troupe::entity_detail
