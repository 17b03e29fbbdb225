#include "actors/entities/replica/entity_memory.h"

#include <algorithm>
#include <cstdlib>
#include <vector>

#include "storage/env/process_memory.h"

namespace troupe::entity_detail {

// The other two thirds are for snapshots, the log, the queues and the program itself.
void entity_memory::watch(const std::string& group, const raft& replica) {
  const auto given = replica.config().entity_memory.value;
  limit_ = static_cast<int64_t>(
      std::min<uint64_t>(given != 0 ? given : memory_of_process() / 3, INT64_MAX));
  {
    const std::lock_guard lock(mutex_);
    replicas_.insert_or_assign(group, weak_handle(replica));
  }
  report();
}

// A report goes to every replica, so it waits for a change of one per cent.
void entity_memory::add(int64_t bytes) {
  if (bytes == 0) return;
  const int64_t used = used_ += bytes, reported = reported_, limit = limit_;
  const bool crosses_limit = (used >= limit) != (used - bytes >= limit);
  if (crosses_limit || std::abs(used - reported) > reported / 100) report();
}

// The handles are released after the mutex, since the end of a machine calls add().
void entity_memory::report() {
  std::vector<raft> running;
  const std::lock_guard lock(mutex_);
  const int64_t used = reported_ = used_.load(), limit = limit_;
  for (const auto& [group, weak] : replicas_)
    if (auto replica = weak.lock())
      running.emplace_back(*std::move(replica))
          .report_data({byte_count(used), byte_count(limit), used >= limit});
}

}  // namespace troupe::entity_detail
