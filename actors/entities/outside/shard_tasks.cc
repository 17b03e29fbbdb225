#include "actors/entities/outside/shard_tasks.h"

#include <utility>

namespace troupe::entity_detail {
namespace {

constexpr size_t full_task_batch = 4 << 20;

due_task describe_task(const shard_store& store, uint64_t agenda_id) {
  return {agenda_id, store.content().tasks.all().at(agenda_id).progress.failed_attempts,
          store.asked().jobs().all().at(agenda_id), store.content().attempts.of(agenda_id).doubts};
}

bool is_begun_for(const wanted_tasks& asked, uint64_t agenda_id, const attempt_record& record) {
  return asked.offer.courier != 0 && agenda_id > asked.last_begun && record.is_open() &&
         record.newest == attempt_id::by_offer_of(asked.offer.courier);
}

std::vector<due_task> begun_tasks(const shard_store& store, const wanted_tasks& asked) {
  std::vector<due_task> found;
  const auto& attempts = store.content().attempts.all();
  size_t bytes = 0;
  for (auto a = attempts.upper_bound(asked.last_begun);
       a != attempts.end() && bytes < full_task_batch; ++a)
    if (is_begun_for(asked, a->first, a->second) &&
        store.content().tasks.all().at(a->first).progress.due != task_progress::cancelled)
      bytes += found.emplace_back(describe_task(store, a->first)).entry.size();
  return found;
}

std::vector<due_task> orphans(const shard_store& store, const wanted_tasks& asked) {
  std::vector<due_task> found;
  if (asked.wanted.empty() || store.asked().is_held()) return found;
  for (const auto& [agenda_id, record] : store.content().attempts.all()) {
    if (asked.running.contains(agenda_id) || asked.stopping.contains(agenda_id) ||
        is_begun_for(asked, agenda_id, record))
      continue;
    const auto& progress = store.content().tasks.all().at(agenda_id).progress;
    if (progress.is_stopping() && progress.due <= store.asked().now().value)
      found.push_back({agenda_id, progress.failed_attempts});
  }
  return found;
}

}  // namespace

std::string due_tasks(const shard_store& store, const wanted_tasks& asked) {
  if (store.content().is_frozen) return error_result(make_error(raft_errc::not_ready));
  const auto& tasks = store.content().tasks;
  const auto now = store.asked().now().value;
  task_batch found{.begun = begun_tasks(store, asked), .orphans = orphans(store, asked)};
  for (const auto type : asked.failing)
    if (!tasks.by_type().contains(type) || tasks.by_type().at(type).begin()->first > now)
      found.idle.insert(type);
  for (const auto agenda_id : asked.running) {
    const auto task = tasks.all().find(agenda_id);
    if (task == tasks.all().end() || task->second.progress.due == task_progress::cancelled)
      found.gone.insert(agenda_id);
    else if (task->second.progress.is_stopping() && !asked.stopping.contains(agenda_id))
      found.stopping.insert(agenda_id);
  }
  for (auto [type, left] : asked.wanted) {
    if (!tasks.by_type().contains(type) || store.asked().is_held()) continue;
    size_t bytes = 0;
    for (const auto& [due, agenda_id] : tasks.by_type().at(type)) {
      if (left == 0 || bytes >= full_task_batch || due > now) break;
      if (asked.running.contains(agenda_id)) continue;
      const auto record = store.content().attempts.of(agenda_id);
      if (is_begun_for(asked, agenda_id, record) ||
          (!record.is_empty() && tasks.all().at(agenda_id).progress.is_stopping()))
        continue;
      bytes += found.due.emplace_back(describe_task(store, agenda_id)).entry.size();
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
