#include "actors/entities/replica/task_table.h"

#include "actors/programs/effects/agenda.h"
#include "proto/check.h"

namespace troupe::entity_detail {

void task_table::add(uint64_t agenda_id, task t) {
  index(agenda_id, tasks_[agenda_id] = std::move(t));
}

void task_table::index_all() {
  for (const auto& [agenda_id, t] : tasks_) index(agenda_id, t);
}

void task_table::index(uint64_t agenda_id, const task& t) {
  by_type_[t.type].emplace(t.progress.due, agenda_id);
  by_owner_[{t.owner, t.id}] = agenda_id;
  count(t, 1);
}

void task_table::count(const task& t, int sign) {
  constexpr size_t overhead = 192;  // beyond that of a timer
  bytes_ += sign * (overhead + 2 * t.owner.key.size() + t.progress.error.size());
  if (t.progress.failed_attempts >= failing_from) failing_ += sign;
  if (t.progress.due == task_progress::parked) parked_ += sign;
  if (t.progress.due == task_progress::cancelled) cancelled_ += sign;
}

task_table::task task_table::take(uint64_t agenda_id) {
  TROUPE_CHECK(all().contains(agenda_id), "a task gets one response, and no attempt after that");
  auto t = all().at(agenda_id);
  tasks_.erase(agenda_id);
  by_type_[t.type].erase({t.progress.due, agenda_id});
  if (by_type_[t.type].empty()) by_type_.erase(t.type);
  by_owner_.erase({t.owner, t.id});
  count(t, -1);
  return t;
}

std::set<uint64_t> task_table::ids_of(const entity_id& owner) const {
  std::set<uint64_t> ids;
  for (auto t = by_owner_.lower_bound({owner, 0}); t != by_owner_.end() && t->first.first == owner;
       ++t)
    ids.insert(t->first.second);
  return ids;
}

log_time task_table::next_due_after(log_time now) const {
  log_time first;
  for (const auto& [type, waiting] : by_type_)
    if (const auto next = waiting.upper_bound({now.value, UINT64_MAX}); next != waiting.end())
      first = earlier_of(first, log_time(next->first));
  return first;
}

}  // namespace troupe::entity_detail
