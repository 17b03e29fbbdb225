#include "actors/entities/replica/task_draft.h"

namespace troupe::entity_detail {

const task_progress* task_draft::progress_of(uint64_t agenda_id) const {
  if (const auto changed = progress_.find(agenda_id); changed != progress_.end())
    return changed->second ? &*changed->second : nullptr;
  const auto stored = tasks_.all().find(agenda_id);
  return stored != tasks_.all().end() ? &stored->second.progress : nullptr;
}

bool task_draft::is_pending(uint64_t agenda_id) const {
  const auto* progress = progress_of(agenda_id);
  return progress != nullptr && progress->due != task_progress::cancelled;
}

attempt_record task_draft::record_of(uint64_t agenda_id) const {
  const auto changed = records_.find(agenda_id);
  return changed != records_.end() ? changed->second : attempts_.of(agenda_id);
}

std::map<uint64_t, uint64_t> task_draft::pending_of(const entity_id& owner, uint64_t first,
                                                    uint64_t last) const {
  std::map<uint64_t, uint64_t> found;
  for (const auto* index : {&tasks_.by_owner(), &added_}) {
    if (index->empty()) continue;
    const auto end = index->upper_bound({owner, last});
    for (auto task = index->lower_bound({owner, first}); task != end; ++task)
      if (is_pending(task->second)) found[task->first.second] = task->second;
  }
  return found;
}

void task_draft::add(const entity_id& owner, uint64_t agenda_id) {
  added_[{owner, agenda_id}] = agenda_id;
  progress_[agenda_id] = task_progress();
}

}  // namespace troupe::entity_detail
