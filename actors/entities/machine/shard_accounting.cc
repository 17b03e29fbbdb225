#include "actors/entities/machine/shard_accounting.h"

#include <utility>

#include "actors/entities/replica/row_tables.h"

namespace troupe::entity_detail {
namespace {

type_usage usage_of(const shard_store& store, type_hash type) {
  type_usage sum;
  if (const auto* table = store.table_of(type)) {
    sum.count = static_cast<int64_t>(table->size());
    sum.bytes = static_cast<int64_t>(table->bytes() + table->changes().erased_bytes());
    if (store.program().at(type).is_workflow) sum.runs = table->runs();
  }
  for (const auto& [rows, owner] : store.row_owners()) {
    if (owner != type) continue;
    const auto &table = *store.table_of(rows), &sets = *store.table_of(table_of_sets(rows));
    sum.rows += static_cast<int64_t>(table.size());
    sum.bytes += static_cast<int64_t>(table.bytes() + sets.bytes());
  }
  for (const auto& [task, queue] : store.content().tasks.by_type())
    if (store.program().messages().at(task).entity == type) sum.tasks += std::ssize(queue);
  return sum;
}

}  // namespace

shard_account::~shard_account() {
  host_->memory.add(-record_bytes_, -other_bytes_);
  for (const auto& [type, usage] : types_) host_->metrics.replace_usage(type, usage, {});
}

// An open run grows whatever the limit is, so it counts the room for a few further steps.
void shard_account::update(const shard_store& store, const idempotency_table& keys) {
  constexpr int64_t reserve_of_run = 256;
  const auto records = static_cast<int64_t>(store.record_bytes());
  auto others = static_cast<int64_t>(store.other_bytes() + keys.bytes());
  for (const auto type : store.program().type_ids()) {
    const auto now = usage_of(store, type);
    others += reserve_of_run * now.runs[std::to_underlying(run_phase::open)];
    host_->metrics.replace_usage(type, std::exchange(types_[type], now), now);
  }
  host_->memory.add(records - std::exchange(record_bytes_, records),
                    others - std::exchange(other_bytes_, others));
}

}  // namespace troupe::entity_detail
