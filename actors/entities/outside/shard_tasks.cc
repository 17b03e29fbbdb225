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
  for (auto [type, left] : asked.wanted) {
    if (!tasks.by_type().contains(type)) continue;
    size_t bytes = 0;
    for (const auto& [due, agenda_id] : tasks.by_type().at(type)) {
      if (left == 0 || bytes >= full_batch || due > now) break;
      if (asked.running.contains(agenda_id)) continue;
      found.due.push_back({agenda_id, tasks.all().at(agenda_id).progress.failed_attempts,
                           store.asked().jobs().all().at(agenda_id)});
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

// A task that has had its response is gone, so a repeated report does nothing. In a frozen shard
// the reports wait, since a response would change the entities during an export.
std::string task_evaluation::take_reports(const task_reports& reports) {
  if (store_.content().is_frozen)
    return result_with(task_receipt{{}, "an operator has frozen the entities"});
  const translator to_own(reports.result_types, store_.program().description().types,
                          translator::part::result);
  task_receipt receipt;
  for (const auto& report : reports.all) {
    if (!maker_.take_turn(turns::source::task_results)) break;
    if (const auto why = take_report(report, to_own))
      receipt.obstacle = to_text(why);
    else
      receipt.taken.insert(report.agenda_id);
  }
  return result_with(receipt);
}

// Any attempt may bring the result, but an error counts only for the newest attempt.
caf::error task_evaluation::take_report(const task_report& report, const translator& to_own) {
  const auto at = report.agenda_id;
  if (!is_pending(at)) return {};
  const auto& task = tasks_.all().at(at);
  if (report.result.starts_with(value_follows) || report.result.empty()) {
    const auto result = to_own.convert_result(task.type, report.result);
    if (!result.ok()) return make_error(raft_errc::invalid, std::string(result.status().message()));
    const auto make = store_.program().description().calls.at(task.type).make_response;
    return finish(at, make(task.id, store_.pending(at).entry.body, *result));
  }
  if (report.failed_attempts != task.progress.failed_attempts) return {};
  const auto error = to_text(error_in(report.result)).substr(0, max_error_bytes);
  log_failure(store_.pending(at).to.key,
              "has a failed attempt of " + store_.program().name_of(task.type), error);
  if (report.is_last) return finish(at, failure_of(at, error));
  const auto due = maker_.draft().now().value + report.backoff_ms;
  maker_.add_task_step({at, task_progress{report.failed_attempts + 1, due, error}});
  return {};
}

std::optional<std::string> task_evaluation::failure_of(uint64_t agenda_id,
                                                       std::string_view error) const {
  const auto& task = tasks_.all().at(agenda_id);
  const auto make = store_.program().description().calls.at(task.type).make_failure;
  return make(task.id, store_.pending(agenda_id).entry.body, error);
}

caf::error task_evaluation::finish(uint64_t agenda_id, const std::optional<std::string>& response) {
  const auto m = response ? store_.program().address(*response) : std::nullopt;
  if (!m) return make_error(raft_errc::invalid, "the response cannot be decoded");
  if (auto why = maker_.respond(*m)) return why;
  maker_.add_task_step({agenda_id});
  finished_.insert(agenda_id);
  return {};
}

// If they do not all fit into the entry, it takes those that would wait longest.
std::string task_evaluation::end_backoffs() {
  const auto now = maker_.draft().now().value;
  uint64_t count = 0;
  for (const auto& [type, queue] : tasks_.by_type()) {
    for (auto t = queue.rbegin(); t != queue.rend() && t->first > now && !maker_.is_entry_full();
         ++t) {
      if (!is_pending(t->second)) continue;
      auto progress = tasks_.all().at(t->second).progress;
      progress.due = now;
      maker_.add_task_step({t->second, std::move(progress)});
      ++count;
    }
  }
  return result_with(count);
}

std::string task_evaluation::fail(std::string_view task_id) {
  for (const auto& [agenda_id, task] : tasks_.all()) {
    if (finished_.contains(agenda_id) || store_.pending(agenda_id).from.key != task_id) continue;
    const auto why = finish(agenda_id, failure_of(agenda_id, call_failed_by_operator));
    return why ? error_result(why) : result_with(uint64_t{1});
  }
  return result_with(uint64_t{0});
}

}  // namespace troupe::entity_detail
