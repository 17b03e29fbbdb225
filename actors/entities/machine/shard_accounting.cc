#include "actors/entities/machine/shard_accounting.h"

#include <utility>

namespace troupe::entity_detail {

shard_account::~shard_account() {
  host_->memory.add(-bytes_);
  for (const auto& [type, usage] : types_) host_->metrics.replace_usage(type, usage, {});
}

void shard_account::update(const shard_store& store, const idempotency_table& keys) {
  const auto bytes = static_cast<int64_t>(store.bytes() + keys.bytes());
  host_->memory.add(bytes - std::exchange(bytes_, bytes));
  for (const auto type : store.program().type_ids()) {
    type_usage now;
    if (const auto* table = store.table_of(type))
      now = {std::ssize(table->states()), static_cast<int64_t>(table->bytes()), 0, table->runs()};
    for (const auto& [task, queue] : store.content().tasks.by_type())
      if (store.program().messages().at(task).entity == type) now.tasks += std::ssize(queue);
    host_->metrics.replace_usage(type, std::exchange(types_[type], now), now);
  }
}

}  // namespace troupe::entity_detail
