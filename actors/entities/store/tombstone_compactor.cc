#include "actors/entities/store/tombstone_compactor.h"

#include <chrono>

#include "actors/operations/service/periodic.h"

namespace troupe::entity_detail {

tombstone_compactor::~tombstone_compactor() {
  db_.DisableManualCompaction();
  if (running_.valid()) running_.wait();
}

void tombstone_compactor::add_cost(uint64_t cost) {
  if (cost == 0) return;
  cost_ += cost;
  if (running_.valid() && running_.wait_for(std::chrono::seconds(0)) != std::future_status::ready)
    return;
  if (!is_due()) return;
  // If no thread can start now, the next tombstone tries again.
  service::start_threads([this] {
    running_ = std::async(std::launch::async, [this] { compact_while_due(); });
  }).IgnoreError();
}

// So a compaction copies at most two records for each erasure.
bool tombstone_compactor::is_due() const {
  constexpr uint64_t min_erasures = 1000;
  const auto erasures = cost_ / cost_of_erasure;
  uint64_t records = 0;
  return erasures >= min_erasures &&
         db_.GetIntProperty(rocksdb::DB::Properties::kEstimateNumKeys, &records) &&
         erasures >= records / 2;
}

// After a failure of the disk, the database refuses the next write.
void tombstone_compactor::compact_while_due() {
  rocksdb::CompactRangeOptions o;
  o.exclusive_manual_compaction = false;
  do {
    cost_ = 0;
  } while (db_.CompactRange(o, nullptr, nullptr).ok() && is_due());
}

}  // namespace troupe::entity_detail
