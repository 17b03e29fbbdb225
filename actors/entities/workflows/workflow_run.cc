#include "actors/entities/workflows/workflow_run.h"

#include <algorithm>
#include <chrono>
#include <new>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/command_format.h"
#include "actors/entities/replica/agenda_index.h"
#include "actors/entities/replica/shard_draft.h"
#include "actors/programs/served_clock.h"
#include "actors/protocol/messages/http_error.h"
#include "actors/runtime/compat/errors.h"

namespace troupe::entity_detail {
namespace {

caf::error error_with_status(int status, const std::string& text) {
  return http_error(status, text);  // NOLINT(cppcoreguidelines-slicing): it is returned, not thrown
}

caf::error check_exists(const journal& j) {
  return j.phase == run_phase::none ? error_with_status(404, "there is no such run") : caf::error();
}

}  // namespace

caf::error error_of_run(const journal& j) {
  if (auto why = check_exists(j)) return why;
  if (j.is_under_way()) return open_run_error();
  return j.phase == run_phase::finished ? caf::error() : error_with_status(j.http_status, j.error);
}

// -- events ---------------------------------------------------------------------------------------

// A start among the requests of an old log was refused, since the replicas would have differed.
caf::error workflow_run::on_start(bool has_same_input) {
  if (auto why = write_.check_task()) return why;
  if (!has_same_input) return error_with_status(409, "this key has a run with another input");
  if (const auto* sender = write_.program().find(write_.sender_type());
      sender != nullptr && sender->is_workflow)
    journal_.parents.insert({write_.sender_type(), write_.sender()});
  if (journal_.phase == run_phase::none) {
    journal_.version = write_.type_version();
    journal_.last_event = 1;
    advance();
  } else if (!journal_.is_under_way()) {
    tell_parents();
  }
  return {};
}

caf::error workflow_run::check_is_under_way() const {
  if (auto why = check_exists(journal_)) return why;
  return journal_.is_under_way() ? caf::error() : error_with_status(409, "the run has ended");
}

// A task may be retried for ever, so it cannot be awaited as a call is.
caf::error workflow_run::on_cancel(const cancel_workflow& m) {
  if (journal_.phase == run_phase::cancelled) return {};
  if (auto why = check_is_under_way()) return why;
  if (m.abandon && journal_.phase != run_phase::stopped && !is_full())
    return error_with_status(409, "only a run that is stopped or full can be abandoned");
  if (journal_.cancelled == 0) {
    journal_.cancelled = ++journal_.last_event;
    for (const auto& step : journal_.steps)
      if (step.what == journal_step::kind::task && !step.is_undo) write_.cancel(step.effect);
  }
  if (m.abandon)
    end(failure{run_phase::cancelled, "the run was abandoned", 410});
  else
    advance();
  return {};
}

// The bound leaves the journal room to go on.
caf::error workflow_run::on_message(type_hash type, const std::string& schema, std::string bytes) {
  constexpr size_t overhead = 16;
  if (auto why = check_is_under_way()) return why;
  auto total = bytes.size() + overhead;
  if (total > max_inbox_bytes)
    return error_with_status(
        413, absl::StrCat("a message has at most ", max_inbox_bytes - overhead, " bytes"));
  for (const auto& m : journal_.inbox) total += m.value.bytes.size() + overhead;
  if (total > max_inbox_bytes) return error_with_status(429, "too many messages wait for this run");
  journal_.inbox.push_back({type, ++journal_.last_event, journal_.store(schema, std::move(bytes))});
  advance();
  return {};
}

// Null for the effect of an earlier run of this key, or of one before a restart.
journal_step* workflow_run::open_step(uint64_t effect) {
  const auto step = std::ranges::find(journal_.steps, effect, &journal_step::effect);
  return step != journal_.steps.end() && step->ended == 0 ? &*step : nullptr;
}

bool workflow_run::has_room_for(size_t answer) const {
  if (answer > journal_rows::max_answer_in_step)
    return answer <= journal_rows::max_answer_bytes &&
           journal_.row_bytes + answer <= journal_rows::full_bytes;
  const auto& stored = write_.state();
  return (stored ? stored->size() : 0) + answer <= full_state_bytes;
}

bool workflow_run::is_full() const {
  return !has_room_for(0) || journal_.row_bytes > journal_rows::full_bytes;
}

void workflow_run::end_step(journal_step& step, const step_answer& answer) {
  constexpr size_t always_kept = 16;
  step.ended = ++journal_.last_event;
  if (!answer.value)
    step.error = answer.error.empty() ? "an error" : answer.error.substr(0, max_error_bytes);
  else if (answer.value->size() > always_kept && !has_room_for(answer.value->size()))
    step.error = "it was handled, but the run has no room for its answer";
  else
    step.value = journal_.store(*answer.schema, *answer.value);
}

// The response of a child only says that it has started.
caf::error workflow_run::on_answer(const step_answer& answer) {
  auto* step = open_step(answer.effect);
  if (step == nullptr || (step->what == journal_step::kind::child && answer.value)) return {};
  end_step(*step, answer);
  if (journal_.is_under_way()) advance();
  return {};
}

// A step that starts the same key with another input gets an error as its response instead.
caf::error workflow_run::on_child_ended(const run_ended& m) {
  const entity_id child{write_.sender_type(), write_.sender()};
  const step_answer answer{0, &m.schema, m.error.empty() ? std::optional(m.result) : std::nullopt,
                           m.error};
  std::optional<uint64_t> input;
  for (auto& step : journal_.steps) {
    if (step.what != journal_step::kind::child || step.target != child || step.ended != 0) continue;
    input = input.value_or(step.request_hash);
    if (step.request_hash == input) end_step(step, answer);
  }
  if (input && journal_.is_under_way()) advance();
  return {};
}

caf::error workflow_run::on_timer(const workflow_timer& m) {
  using purpose = workflow_timer::purpose;
  if (m.what == purpose::erase) erase_unless_retained(m);
  if (m.what == purpose::erase || !journal_.is_under_way()) return {};
  if (auto* step = m.what == purpose::step ? open_step(m.id) : nullptr) {
    step->timed_out = ++journal_.last_event;
    if (step->what == journal_step::kind::sleep) step->ended = step->timed_out;
  }
  advance();
  if (m.what == purpose::step || journal_.phase != run_phase::stopped) return {};
  return make_error(raft_errc::precondition_failed, journal_.error);
}

// -- the function ---------------------------------------------------------------------------------

void workflow_run::advance() {
  cancel_resume_timer();
  journal_.phase = run_phase::open;
  journal_.error.clear();
  replay pass(journal_, rows_, write_);
  auto failed = call_and_undo(pass);
  if (const auto difference = pass.difference(); !difference.empty()) {
    journal_.phase = run_phase::stopped;
    journal_.error = "the run is stopped, since its function has changed: " + difference;
    if (failed) journal_.error += ", after the error: " + failed->text.substr(0, max_error_bytes);
    journal_.resume_timer = set_timer(write_, workflow_timer::purpose::resume, {});
  } else if (pass.restarts()) {
    restart(pass);
  } else if (!pass.is_suspended()) {
    end(std::move(failed));
  }
}

std::optional<workflow_run::failure> workflow_run::call_and_undo(replay& pass) {
  std::optional<failure> failed;
  try {
    typed_.call(pass);
  } catch (const replay::suspension&) {
    return std::nullopt;
  } catch (...) {
    failed = failure_of_exception();
  }
  try {
    if (failed) pass.undo();
  } catch (const replay::suspension&) {
    return failed;
  } catch (const step_failed& e) {
    absl::StrAppend(&failed.value().text, "; and while undoing, ", e.what());
    log_failure(write_.self().key, "could not undo a step of its run", e.what());
  }
  return failed;
}

// A lack of memory and a failure of the disk are no verdict of the function, so they fail the
// write, which is repeated.
workflow_run::failure workflow_run::failure_of_exception() try {
  throw;
} catch (const std::bad_alloc&) {
  throw;
} catch (const machine_storage_failure&) {
  throw;
} catch (const workflow_cancelled& e) {
  return {run_phase::cancelled, e.what(), 410};
} catch (const caf::error& e) {  // before std::exception, since an http_error is both
  const auto status = http_status_in(e);
  if (status == 0) return {.text = to_text(e)};
  // 404 means that there is no such run.
  return {.text = compat::to_plain(e).text, .http_status = status == 404 ? 422 : status};
} catch (const std::exception& e) {
  return {.text = e.what()};
} catch (...) {
  return {.text = "an exception that is no std::exception"};
}

void workflow_run::cancel_resume_timer() {
  if (journal_.resume_timer != 0) write_.cancel(std::exchange(journal_.resume_timer, 0));
}

void workflow_run::cancel_timers() {
  cancel_resume_timer();
  for (const auto& step : journal_.steps)
    if (step.has_timer()) write_.cancel(step.effect);
}

// The next round begins by a timer, so that rounds without a step cannot hold the shard.
void workflow_run::restart(const replay& pass) {
  typed_.keep_ending();
  cancel_timers();
  rows_.clear_steps();
  journal_.version = write_.type_version();
  if (pass.has_thrown_cancellation()) journal_.cancelled = 0;
  journal_.resume_timer = set_timer(write_, workflow_timer::purpose::resume, {});
}

void workflow_run::end(std::optional<failure> why) {
  if (!why) typed_.keep_ending();
  cancel_timers();
  journal_.inbox.clear();
  journal_.phase = why ? why->phase : run_phase::finished;
  if (why) {
    journal_.error = why->text.empty() ? "an error" : why->text.substr(0, max_error_bytes);
    journal_.http_status = static_cast<uint16_t>(why->http_status);
  }
  const auto retention_ms = typed_.retention().ms;
  write_.open_window(retention_ms);
  keep_result_for(retention_ms);
  tell_parents();
}

void workflow_run::tell_parents() {
  for (const auto& parent : std::exchange(journal_.parents, {})) {
    const auto& name = write_.program().at(parent.type).name;
    const auto wrapper = id_of_name(absl::StrCat(name, "/", std::string(run_ended::log_name)));
    if (!write_.program().messages().contains(wrapper)) continue;  // that type was dropped
    std::string entry;
    begin_entry(wrapper, {}, entry);
    entry += prefix_of_request(parent.key, write_.self());
    codec::append(entry,
                  journal_.error.empty() ? typed_.result() : run_ended{.error = journal_.error});
    write_.add_call(parent, std::move(entry), /*is_readable=*/true);
  }
}

// -- the retention --------------------------------------------------------------------------------
//
// Timers follow log time, and the retention served time. So after an outage the timer comes too
// early, and is set again for the rest.

void workflow_run::keep_result_for(uint64_t ms) {
  workflow_timer erase{workflow_timer::purpose::erase, write_.next_id()};
  if (const auto& clock = write_.shard().store().clock(); clock.has_begun())
    erase.kept_until = clock.at(write_.now()).value + ms;
  write_.add_timer(timer_delay::of(std::chrono::milliseconds(ms)),
                   entry_of_timer(write_.program(), write_.self(), erase), /*is_readable=*/true);
}

// A timer from before the clock began was set while served time was log time. If it is far overdue,
// there may have been an outage that no clock has measured, so the retention begins anew.
uint64_t workflow_run::retention_left(const workflow_timer& erase) const {
  constexpr uint64_t far_overdue_ms = 60'000;
  const auto& store = write_.shard().store();
  const uint64_t whole = typed_.retention().ms, now = store.clock().at(write_.now()).value;
  const auto left_until = [&](uint64_t end) { return std::min(std::max(end, now) - now, whole); };
  if (erase.kept_until) return left_until(*erase.kept_until);
  const auto& pending = store.content().index.pending;
  const auto timer = pending.find({write_.self(), erase.id});
  if (timer == pending.end()) return 0;  // an import has given it another id
  const uint64_t due = store.asked().timers().all().at(timer->second).first;
  return write_.now().value > due + far_overdue_ms ? whole : left_until(due);
}

void workflow_run::erase_unless_retained(const workflow_timer& erase) {
  if (const auto left = retention_left(erase); left != 0)
    keep_result_for(left);
  else
    write_.erase();
}

}  // namespace troupe::entity_detail
