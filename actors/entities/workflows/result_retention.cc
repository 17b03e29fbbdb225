#include "actors/entities/workflows/result_retention.h"

#include <algorithm>
#include <chrono>

#include "actors/entities/replica/shard_draft.h"
#include "actors/entities/workflows/run_entries.h"

namespace troupe::entity_detail {

uint64_t keep_result_for(entity_write& write, uint64_t ms) {
  workflow_timer erase{workflow_timer::purpose::erase, write.next_id()};
  if (const auto& clock = write.shard().store().clock(); clock.has_begun())
    erase.kept_until = clock.at(write.now()).value + ms;
  return write.add_timer(timer_delay::of(std::chrono::milliseconds(ms)),
                         entry_of_timer(write.program(), write.self(), erase),
                         /*is_readable=*/true);
}

// A timer from before the clock began was set while served time was log time. If it is far overdue,
// there may have been an outage that no clock has measured, so the retention begins anew.
uint64_t retention_left(const entity_write& write, const workflow_timer& erase, uint64_t whole) {
  constexpr uint64_t far_overdue_ms = 60'000;
  const auto& store = write.shard().store();
  const uint64_t now = store.clock().at(write.now()).value;
  const auto left_until = [&](uint64_t end) { return std::min(std::max(end, now) - now, whole); };
  if (erase.kept_until) return left_until(*erase.kept_until);
  const auto& pending = store.content().index.pending;
  const auto timer = pending.find({write.self(), erase.id});
  if (timer == pending.end()) return 0;  // an import has given it another id
  const uint64_t due = store.asked().timers().all().at(timer->second).first;
  return write.now().value > due + far_overdue_ms ? whole : left_until(due);
}

}  // namespace troupe::entity_detail
