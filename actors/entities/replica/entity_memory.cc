#include "actors/entities/replica/entity_memory.h"

#include <algorithm>
#include <cstdlib>
#include <utility>
#include <vector>

#include "actors/runtime/compat/system.h"
#include "storage/env/process_limits.h"

namespace troupe::entity_detail {
namespace {

// The other two thirds are for snapshots, the log, the queues and the program itself.
int64_t default_limit() { return static_cast<int64_t>(memory_of_process() / 3); }

// With a disk, these shares of the limit are set aside. The rest is for timers, calls and the like.
int64_t memory_of_databases(int64_t limit) { return limit / 8 * 3; }
int64_t memory_of_stores(int64_t limit) { return limit / 8; }

// What stays free for the log of erasures. A compaction and a snapshot each copy a whole shard.
int64_t reserve_for(int64_t stored, size_t shards) {
  return (64 << 20) + stored / 4 + 2 * stored / static_cast<int64_t>(shards);
}

}  // namespace

void entity_memory::use_disk(std::shared_ptr<record_disk> disk, size_t shards, byte_count given) {
  disk_ = std::move(disk);
  shards_ = shards;
  set_limit(given);
}

// A full cache is written at once, while the shard waits.
std::unique_ptr<record_store> entity_memory::make_store(const std::string& group) const {
  constexpr size_t max_cache_bytes = 2 << 20;
  if (!disk_) return make_memory_store();
  return make_disk_store(disk_, group,
                         std::min(memory_of_stores(limit_) / shards_, max_cache_bytes));
}

void entity_memory::watch(const std::string& group, const raft& replica) {
  constexpr std::chrono::seconds interval(5);
  const auto given = replica.config().entity_memory;
  set_limit(given);
  {
    const std::lock_guard lock(mutex_);
    replicas_.insert_or_assign(group, weak_handle(replica));
    // A container or a volume may be resized while it runs. Without a thread nobody looks.
    if ((!given || disk_) && !limit_watch_ && compat::has_threads(replica.server().home_system()))
      service::start_threads([&] {
        limit_watch_.emplace(interval, [this, given] {
          set_limit(given);
          measure();
        });
      }).IgnoreError();
  }
  report();
}

void entity_memory::set_limit(byte_count given) {
  const auto limit =
      given ? static_cast<int64_t>(std::min<uint64_t>(given.value, INT64_MAX)) : default_limit();
  const bool has_changed = limit_.exchange(limit) != limit;
  if (disk_) disk_->set_memory(memory_of_databases(limit));
  if (has_changed) report();
}

int64_t entity_memory::used() const {
  return in_memory_ + (disk_ ? memory_of_databases(limit_) + memory_of_stores(limit_) : 0);
}

// A report goes to every replica, so it waits for a change of one per cent.
void entity_memory::add(int64_t records, int64_t others) {
  if (disk_) on_disk_ += records;
  const auto bytes = others + (disk_ ? 0 : records);
  if (bytes == 0) return;
  in_memory_ += bytes;
  const int64_t now = used(), reported = reported_, limit = limit_;
  const bool crosses_limit = (now >= limit) != (now - bytes >= limit);
  if (crosses_limit || std::abs(now - reported) > reported / 100) report();
}

free_space entity_memory::measure() {
  return {limit_ - used(), disk_ ? std::optional(measure_disk()) : std::nullopt};
}

int64_t entity_memory::measure_disk() {
  const auto free = static_cast<int64_t>(std::min<uint64_t>(disk_->free_bytes(), INT64_MAX));
  const auto left = free - reserve_for(on_disk_, shards_);
  if (is_disk_full_.exchange(left <= 0) != (left <= 0)) report();
  return left;
}

// The handles are released after the mutex, since the end of a machine calls add().
void entity_memory::report() {
  std::vector<raft> running;
  const std::lock_guard lock(mutex_);
  const int64_t now = reported_ = used(), limit = limit_;
  const data_use use{byte_count(now), byte_count(limit), now >= limit || is_disk_full_};
  for (const auto& [group, weak] : replicas_)
    if (auto replica = weak.lock()) running.emplace_back(*std::move(replica)).report_data(use);
}

}  // namespace troupe::entity_detail
