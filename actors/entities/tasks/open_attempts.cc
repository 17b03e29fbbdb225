#include "actors/entities/tasks/open_attempts.h"

#include <algorithm>
#include <utility>

#include "proto/check.h"

namespace troupe::entity_detail {

using change_kind = attempt_change::kind;

std::set<uint64_t> open_attempts::tasks() const {
  std::set<uint64_t> all;
  for (const auto& [task, open] : open_) all.insert(all.end(), task);
  return all;
}

std::set<uint64_t> open_attempts::stopping() const {
  std::set<uint64_t> found;
  for (const auto& [task, open] : open_)
    if (open.is_stopping) found.insert(found.end(), task);
  for (const auto& [task, change] : changes_)
    if (!contains(task)) found.insert(task);
  return found;
}

std::map<type_hash, size_t> open_attempts::count_live() const {
  std::map<type_hash, size_t> counts;
  for (const auto& [task, open] : open_)
    if (open.state != phase::ended) ++counts[open.attempt->wrapper];
  return counts;
}

bool open_attempts::awaits_turn(type_hash wrapper) const {
  return std::ranges::any_of(open_, [wrapper](const auto& o) {
    return o.second.state == phase::offered && o.second.attempt->wrapper == wrapper;
  });
}

bool open_attempts::has_running() const {
  return std::ranges::any_of(open_, [](const auto& o) { return o.second.state == phase::running; });
}

bool open_attempts::awaits_late_result() {
  while (!timed_out_.empty() && timed_out_.front().expired()) timed_out_.pop_front();
  return !timed_out_.empty();
}

open_attempts::open_attempt* open_attempts::find_live(const attempt_ptr& a) {
  const auto found = open_.find(a->agenda_id);
  const bool is_live =
      found != open_.end() && found->second.attempt == a && found->second.state != phase::ended;
  return is_live ? &found->second : nullptr;
}

// -- the runner -----------------------------------------------------------------------------------

void open_attempts::add(const attempt_ptr& a, phase state) {
  TROUPE_CHECK(!contains(a->agenda_id), "a task has one open attempt");
  ++counts_[a->wrapper];
  open_[a->agenda_id] = {a, state};
}

void open_attempts::offer(attempt_ptr a) {
  const bool is_logged = a->is_begun_by_leader();
  add(a, is_logged ? phase::running : phase::offered);
  to_runner_({is_logged ? attempt_order::kind::begin : attempt_order::kind::offer, std::move(a)});
}

void open_attempts::decline(const attempt_ptr& a) {
  add(a, phase::ended);
  note(*a, change_kind::not_begun);
}

void open_attempts::stop(uint64_t task) {
  const auto found = open_.find(task);
  if (found == open_.end()) return;
  found->second.is_stopping = true;
  found->second.attempt->should_stop = true;
}

void open_attempts::claim_orphan(const due_task& task, attempt_id id) {
  if (!contains(task.agenda_id))
    changes_.try_emplace(task.agenda_id, task.agenda_id, task.failed_attempts, id);
}

void open_attempts::on_event(const attempt_event& e) {
  using kind = attempt_event::kind;
  const auto& a = *e.attempt;
  // The attempt may have timed out, and be closed.
  if (e.what == kind::crashed || e.what == kind::lost) {
    withdraw(a.agenda_id);
    return note(a, e.what == kind::crashed ? change_kind::crashed : change_kind::lost);
  }
  if (e.what == kind::hangs && !contains(a.agenda_id)) return note(a, change_kind::hangs);
  auto* open = find_live(e.attempt);
  if (open == nullptr) return;
  if (e.what == kind::not_begun) return take_back(*open);
  open->state = e.what == kind::turn ? phase::claiming : phase::ended;
  note(a, e.what == kind::turn ? change_kind::begins : change_kind::abandoned);
}

bool open_attempts::on_result(const attempt_event& e, task_report report) {
  if (e.what == attempt_event::kind::late_result)
    withdraw(report.agenda_id);  // a later attempt
  else if (auto* open = find_live(e.attempt))
    open->state = phase::ended;
  else
    return false;
  if (e.what == attempt_event::kind::timed_out) {
    std::erase_if(timed_out_, std::mem_fn(&std::weak_ptr<const task_attempt>::expired));
    timed_out_.push_back(e.attempt);
  }
  reports_.push_back(std::move(report));
  return true;
}

void open_attempts::withdraw(uint64_t task) {
  const auto found = open_.find(task);
  if (found == open_.end() || found->second.state == phase::ended) return;
  found->second.state = phase::ended;
  to_runner_({attempt_order::kind::withdraw, found->second.attempt});
}

void open_attempts::close(uint64_t task) {
  withdraw(task);
  if (const auto open = open_.extract(task)) --counts_.at(open.mapped().attempt->wrapper);
}

// The worker has not got it, but the log may have its beginning.
void open_attempts::take_back(open_attempt& open) {
  const auto a = open.attempt;
  if (open.state == phase::offered) return close(a->agenda_id);
  withdraw(a->agenda_id);
  note(*a, change_kind::not_begun);
}

void open_attempts::take_back_all(phase state) {
  for (const auto task : tasks())
    if (auto& open = open_.at(task); open.state == state) take_back(open);
}

void open_attempts::take_back_unbegun() {
  take_back_all(phase::offered);
  take_back_all(phase::claiming);
}

void open_attempts::renew() {
  for (const auto& [task, open] : open_)
    if (!changes_.contains(task)) note(*open.attempt, change_kind::goes_on);
}

// -- the log --------------------------------------------------------------------------------------

void open_attempts::note(const task_attempt& a, change_kind what) {
  changes_[a.agenda_id] = {a.agenda_id, a.failed_attempts, a.id, what};
}

std::vector<attempt_change> open_attempts::changes() const {
  std::vector<attempt_change> all;
  all.reserve(changes_.size());
  for (const auto& [task, change] : changes_) all.push_back(change);
  return all;
}

void open_attempts::on_logged(const attempt_change& change, bool is_refused) {
  const auto task = change.agenda_id;
  if (!changes_.contains(task) || changes_.at(task) != change) return;
  changes_.erase(task);
  if (!contains(task)) return;
  auto& [a, state, is_stopping] = open_.at(task);
  const bool is_end = change.what != change_kind::begins && change.what != change_kind::goes_on;
  const bool is_live = state != phase::ended && a->id == change.attempt;
  if (is_end ? state == phase::ended : is_live && is_refused) return close(task);
  if (!is_live || state != phase::claiming) return;
  state = phase::running;
  to_runner_({attempt_order::kind::begin, a});
}

// A receipt names tasks, so a timeout and its late result go into different commands.
std::vector<task_report> open_attempts::next_reports() const {
  constexpr size_t full_batch = 1 << 20;
  std::vector<task_report> batch;
  std::set<uint64_t> tasks;
  size_t bytes = 0;
  for (const auto& report : reports_) {
    if (bytes >= full_batch || !tasks.insert(report.agenda_id).second) break;
    bytes += cost_of(batch.emplace_back(report).result);
  }
  return batch;
}

// A report that must wait goes behind the others. Its task does not run again meanwhile.
void open_attempts::on_receipt(size_t sent, const task_receipt& receipt) {
  TROUPE_CHECK(sent <= reports_.size(), "a report stays until the log has it");
  for (; sent > 0; --sent, reports_.pop_front())
    if (!receipt.taken.contains(reports_.front().agenda_id))
      reports_.push_back(std::move(reports_.front()));
  for (const auto task : receipt.taken) close(task);
}

}  // namespace troupe::entity_detail
