#include "actors/entities/outside/shard_tasks.h"

#include <utility>

namespace troupe::entity_detail {

std::string due_tasks(const shard_store& store, const wanted_tasks& asked) {
  constexpr size_t full_batch = 4 << 20;
  if (store.content().is_frozen) return error_result(make_error(raft_errc::not_ready));
  const auto& tasks = store.content().tasks;
  const auto now = store.asked().now().value;
  task_batch found;
  for (const auto type : asked.failing)
    if (!tasks.by_type().contains(type) || tasks.by_type().at(type).begin()->first > now)
      found.idle.insert(type);
  for (const auto agenda_id : asked.running)
    if (const auto task = tasks.all().find(agenda_id);
        task == tasks.all().end() || task->second.progress.due == task_progress::cancelled)
      found.gone.insert(agenda_id);
  for (auto [type, left] : asked.wanted) {
    if (!tasks.by_type().contains(type) || store.asked().is_held()) continue;
    size_t bytes = 0;
    for (const auto& [due, agenda_id] : tasks.by_type().at(type)) {
      if (left == 0 || bytes >= full_batch || due > now) break;
      if (asked.running.contains(agenda_id)) continue;
      found.due.push_back({agenda_id, tasks.all().at(agenda_id).progress.failed_attempts,
                           store.asked().jobs().all().at(agenda_id),
                           store.content().attempts.of(agenda_id).doubts});
      bytes += found.due.back().entry.size();
      --left;
    }
  }
  return result_with(found);
}

std::string list_tasks(const shard_store& store) {
  const auto& all = store.content().tasks.all();
  task_list found{all.size()};
  for (const auto& [agenda_id, t] : all) {
    if (found.oldest.size() == task_list::max_listed) break;
    found.oldest.push_back({store.pending(agenda_id).from.key, store.program().name_of(t.type),
                            t.owner.key, t.progress.error, t.progress.failed_attempts});
  }
  return result_with(found);
}

}  // namespace troupe::entity_detail
