#include "actors/entities/replica/entity_memory.h"

#include <algorithm>
#include <cstdlib>
#include <vector>

#include "actors/runtime/compat/system.h"
#include "storage/env/process_memory.h"

namespace troupe::entity_detail {
namespace {

// The other two thirds are for snapshots, the log, the queues and the program itself.
int64_t default_limit() { return static_cast<int64_t>(memory_of_process() / 3); }

}  // namespace

void entity_memory::watch(const std::string& group, const raft& replica) {
  constexpr std::chrono::seconds interval(5);
  const auto given = replica.config().entity_memory.value;
  limit_ =
      given != 0 ? static_cast<int64_t>(std::min<uint64_t>(given, INT64_MAX)) : default_limit();
  {
    const std::lock_guard lock(mutex_);
    replicas_.insert_or_assign(group, weak_handle(replica));
    // Without a thread the limit stays as it is.
    if (given == 0 && !limit_watch_ && compat::has_threads(replica.server().home_system()))
      service::start_threads([&] {
        limit_watch_.emplace(interval, [this] { follow_process_limit(); });
      }).IgnoreError();
  }
  report();
}

// A container may be resized while it runs.
void entity_memory::follow_process_limit() {
  if (const auto limit = default_limit(); limit_.exchange(limit) != limit) report();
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
