#include "actors/entities/leader/attempt_evaluation.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

namespace troupe::entity_detail {

using attempt_phase = attempt_record::phase;

std::string attempt_evaluation::take(const attempt_changes& changes) {
  has_all_hosts_ = changes.has_all_hosts;
  receipt_.paused = paused_types();
  for (const auto& change : changes.all) {
    const auto at = change.agenda_id;
    const bool is_stopping = draft_.is_stopping(at);
    if (!take_change(change)) receipt_.refused.insert(at);
    if (is_stopping && !draft_.record_of(at).is_open()) maker_.cancel_task(at);
  }
  return result_with(receipt_);
}

// A courier may repeat a change, and a delayed one may come after its successors.
bool attempt_evaluation::take_change(const attempt_change& change) {
  using kind = attempt_change::kind;
  const auto at = change.agenda_id;
  if (!store_.content().tasks.all().contains(at) || !draft_.is_pending(at)) return false;
  auto record = draft_.record_of(at);
  if (change.what == kind::begins) return begin(change, record);
  const bool is_open = record.is_open() && record.newest == change.attempt;
  if (change.what == kind::crashed) {
    // The attempt may have failed before, as by its timeout.
    if (!is_open && record.state != attempt_phase::ended) return true;
    record.state = attempt_phase::crashed;
    add_doubts(at, record, 2, "the worker or its process has crashed during an attempt");
  } else if (change.what == kind::hangs) {
    // It would hang at the next host too. It may only be slow, so this never parks it.
    record.doubts = std::max(record.doubts, attempt_record::suspect_from);
    record.doubted_at = now_;
    // By then the other hosts know that this one has no worker.
    set_due(at, std::max(draft_.progress_of(at)->due, now_ + first_pause_ms));
  } else if (!is_open) {
    return false;
  } else if (change.what == kind::lost) {
    count_as_lost(at, record);
  } else if (change.what == kind::goes_on) {
    record.state = attempt_phase::lingering;
    set_due(at, now_ + attempt_changes::lease_ms);
  } else {
    if (record.state == attempt_phase::lingering) set_due(at, now_);
    record.state = attempt_phase::ended;
    record.has_run |= change.what == kind::abandoned;
  }
  maker_.add_attempt_step({at, record});
  return true;
}

bool attempt_evaluation::begin(const attempt_change& change, attempt_record record) {
  constexpr uint64_t look_again_ms = 2000;
  const auto at = change.agenda_id;
  const auto progress = *draft_.progress_of(at);
  const bool is_own = record.newest.courier == change.attempt.courier;
  if (store_.content().is_frozen || store_.asked().is_held() || progress.due > now_ ||
      progress.failed_attempts != change.failed_attempts ||
      (is_own && record.newest.number > change.attempt.number) ||
      (receipt_.paused.contains(store_.content().tasks.all().at(at).type) &&
       !progress.is_stopping()))
    return false;
  if (record.is_open() && !is_own) {
    if (record.state == attempt_phase::lingering) {
      count_as_lost(at, record);
    } else {
      record.state = attempt_phase::lingering;
      set_due(at, now_ + attempt_changes::lease_ms);
    }
    maker_.add_attempt_step({at, record});
    return false;
  }
  // A stopping task gets no further attempt. Its last one has ended, so take() cancels it.
  if (progress.is_stopping() && record.newest != change.attempt) {
    maker_.add_attempt_step({at, {.has_run = true}});
    return false;
  }
  // A suspect may end this host too, so the shard must be able to do without it.
  if (record.is_suspect() && !has_all_hosts_ && now_ < record.doubted_at + longest_wait_ms) {
    set_due(at, now_ + look_again_ms);
    return false;
  }
  record.has_run |= record.is_open() && record.newest != change.attempt;
  record.newest = change.attempt;
  record.state = attempt_phase::running;
  maker_.add_attempt_step({at, record});
  return true;
}

void attempt_evaluation::count_as_lost(uint64_t agenda_id, attempt_record& record) {
  record.state = attempt_phase::ended;
  add_doubts(agenda_id, record, 1, "its host was lost during an attempt");
}

void attempt_evaluation::add_doubts(uint64_t agenda_id, attempt_record& record, uint64_t doubts,
                                    const char* why) {
  record.has_run = true;
  record.doubts += doubts;
  record.doubted_at = now_;
  const bool is_parked = record.doubts >= attempt_record::parked_from;
  set_due(agenda_id, is_parked ? task_progress::parked : now_, why);
  if (!record.is_suspect()) return;
  const auto task = store_.pending(agenda_id);
  log_failure(task.to.key,
              absl::StrCat("has a task ", store_.program().name_of(task.entry.id), " that ",
                           is_parked ? "waits for `ctl retry-tasks`" : "is suspect"),
              why);
}

void attempt_evaluation::set_due(uint64_t agenda_id, uint64_t due, const char* error) {
  auto progress = *draft_.progress_of(agenda_id);
  progress.due = due;
  if (error != nullptr) progress.error = error;
  maker_.add_task_step({agenda_id, std::move(progress)});
}

// The worker may crash at every task, and its host needs time to start again.
std::set<type_hash> attempt_evaluation::paused_types() const {
  std::map<type_hash, std::set<uint64_t>> crash_times;
  for (const auto& [agenda_id, record] : store_.content().attempts.all())
    if (record.state == attempt_phase::crashed && record.is_suspect())
      crash_times[store_.content().tasks.all().at(agenda_id).type].insert(record.doubted_at);
  std::set<type_hash> paused;
  for (const auto& [type, times] : crash_times) {
    const auto doubled = first_pause_ms << std::min<size_t>(times.size() - 1, 16);
    if (now_ < *times.rbegin() + std::min(doubled, longest_wait_ms)) paused.insert(type);
  }
  return paused;
}

}  // namespace troupe::entity_detail
