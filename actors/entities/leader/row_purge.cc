#include "actors/entities/leader/row_purge.h"

#include <optional>
#include <string>
#include <utility>

#include "actors/entities/replica/row_tables.h"

namespace troupe::entity_detail {
namespace {

// A write may wait for a step. On a disk, a row costs about as much as 1 KiB of its bytes.
constexpr size_t purged_bytes_per_step = 128 << 10, purged_bytes_per_row = 1 << 10;
// Steps without a pause would take all the time of the shard, and delay each write.
constexpr uint64_t step_interval_ms = 10;

}  // namespace

bool has_erased_rows(const shard_store& store) {
  const auto* sets = store.table_of(table_of_erased_sets());
  return sets != nullptr && sets->size() != 0;
}

// Each set remembers how far its purge has come, and the leader which set it has reached. On a
// disk, a scan from the beginning would pass over the traces of all that is gone.
void row_purge::add_step(outcome_maker& maker) {
  if (maker.draft().now() < next_step_ && extra_bytes_ < purged_bytes_per_step) return;
  next_step_ = maker.draft().now() + step_interval_ms;
  const auto max_bytes = purged_bytes_per_step + std::exchange(extra_bytes_, 0);
  const auto& store = maker.draft().store();
  const key_range sets{std::exchange(reached_, "")};
  size_t bytes = 0;
  store.table_of(table_of_erased_sets())->scan(sets, [&](auto record, const auto& first_left) {
    reached_ = record;
    const auto set = erased_set::of_record(record);
    purge_step step{set.type, std::string(first_left.bytes), range_of_prefix(set.prefix).before};
    std::optional<std::string> rest;
    store.table_of(set.type)->scan({step.from, step.before}, [&](auto key, const auto& row) {
      if (bytes >= max_bytes) rest = key;
      bytes += purged_bytes_per_row + row.bytes.size();
      return !rest;
    });
    if (rest) step.before = *rest;
    maker.add_step(std::move(step));
    maker.add_record(set.record(), std::move(rest));
    return (bytes += purged_bytes_per_row) < max_bytes;
  });
}

void row_purge::on_evaluated(const shard_draft& draft) {
  if (!has_erased_rows(draft.store())) extra_bytes_ = 0;
  extra_bytes_ += draft.put_records() * purged_bytes_per_row + draft.put_record_bytes();
}

}  // namespace troupe::entity_detail
