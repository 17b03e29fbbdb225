#include "actors/entities/leader/task_evaluation.h"

#include <utility>

#include "actors/entities/leader/attempt_evaluation.h"
#include "actors/entities/leader/run_notices.h"
#include "actors/programs/description/response.h"

namespace troupe::entity_detail {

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
  if (!tasks_.all().contains(at) || !draft_.is_pending(at)) return {};
  const auto& task = tasks_.all().at(at);
  if (report.result.starts_with(value_follows) || report.result.empty()) {
    const auto result = to_own.convert_result(task.type, report.result);
    if (!result.ok()) return make_error(raft_errc::invalid, std::string(result.status().message()));
    const auto make = store_.program().description().calls.at(task.type).make_response;
    return finish(at, make(task.id, store_.pending(at).entry.body, *result));
  }
  if (report.failed_attempts != draft_.progress_of(at)->failed_attempts) return {};
  if (draft_.is_stopping(at)) return finish(at, failure_of(at, task_cancelled));
  const auto error = to_text(error_in(report.result)).substr(0, max_error_bytes);
  log_failure(store_.pending(at).to.key,
              "has a failed attempt of " + store_.program().name_of(task.type), error);
  if (report.is_last) return finish(at, failure_of(at, error));
  const auto due = maker_.draft().now().value + report.backoff_ms;
  maker_.add_task_step({at, task_progress{report.failed_attempts + 1, due, error}});
  // A host of release 0.7.0 would not know the alarm that the run may set.
  if (store_.has_large_runs())
    notify_run(maker_, store_.pending(at).to, {workflow_timer::purpose::attempt_failed, task.id});
  // A new suspect stays one, since its error may be the beginning of a crash.
  auto record = draft_.record_of(at);
  if (record.is_empty()) return {};
  record.state = attempt_record::phase::ended;
  const bool stays =
      record.is_suspect() &&
      maker_.draft().now().value < record.doubted_at + 2 * attempt_evaluation::longest_wait_ms;
  maker_.add_attempt_step({at, stays ? record : attempt_record()});
  return {};
}

std::optional<std::string> task_evaluation::failure_of(uint64_t agenda_id,
                                                       std::string_view error) const {
  const auto& task = tasks_.all().at(agenda_id);
  const auto make = store_.program().description().calls.at(task.type).make_failure;
  return make(task.id, store_.pending(agenda_id).entry.body, {error});
}

caf::error task_evaluation::finish(uint64_t agenda_id, const std::optional<std::string>& response) {
  const auto m = response ? store_.program().address(*response) : std::nullopt;
  if (!m) return make_error(raft_errc::invalid, "the response cannot be decoded");
  if (auto why = maker_.respond(*m)) return why;
  maker_.add_task_step({agenda_id});
  return {};
}

// If they do not all fit into the entry, it takes those that would wait longest.
std::string task_evaluation::end_backoffs() {
  const auto now = maker_.draft().now().value;
  uint64_t count = 0;
  for (const auto& [type, queue] : tasks_.by_type()) {
    for (auto t = queue.rbegin(); t != queue.rend() && t->first > now && !maker_.is_entry_full();
         ++t) {
      if (!draft_.is_pending(t->second) || draft_.record_of(t->second).is_open()) continue;
      auto progress = *draft_.progress_of(t->second);
      progress.due = now;
      maker_.add_task_step({t->second, std::move(progress)});
      ++count;
    }
  }
  for (const auto& [agenda_id, record] : store_.content().attempts.all())
    if (draft_.is_pending(agenda_id) && !maker_.is_entry_full()) forget_doubts(agenda_id);
  return result_with(count);
}

// The operator vouches for the worker.
void task_evaluation::forget_doubts(uint64_t agenda_id) {
  auto record = draft_.record_of(agenda_id);
  if (std::exchange(record.doubts, 0) != 0) maker_.add_attempt_step({agenda_id, record});
}

std::string task_evaluation::fail(std::string_view task_id) {
  for (const auto& [agenda_id, task] : tasks_.all())
    if (store_.pending(agenda_id).from.key == task_id) return fail(agenda_id);
  return result_with(uint64_t{0});
}

std::string task_evaluation::fail(uint64_t agenda_id) {
  if (!tasks_.all().contains(agenda_id) || !draft_.is_pending(agenda_id))
    return result_with(uint64_t{0});
  const auto why = finish(agenda_id, failure_of(agenda_id, call_failed_by_operator));
  return why ? error_result(why) : result_with(uint64_t{1});
}

bool task_evaluation::respond_to_cancelled() {
  auto left = store_.program().description().max_timers_per_batch;
  for (const auto& [type, queue] : tasks_.by_type()) {
    for (auto t = queue.lower_bound({task_progress::cancelled, 0}); t != queue.end(); ++t) {
      if (left-- == 0 || !maker_.take_turn(turns::source::cancelled_tasks)) return true;
      const auto* error = may_have_run(t->second) ? task_cancelled : task_cancelled_in_time;
      if (finish(t->second, failure_of(t->second, error))) return false;
    }
  }
  return true;
}

bool task_evaluation::may_have_run(uint64_t agenda_id) const {
  const auto& task = tasks_.all().at(agenda_id);
  const bool is_imported = task.id != agenda_id;
  return is_imported || !store_.content().attempts.knows_all_attempts(agenda_id) ||
         task.progress.failed_attempts != 0 || !draft_.record_of(agenda_id).is_empty();
}

}  // namespace troupe::entity_detail
