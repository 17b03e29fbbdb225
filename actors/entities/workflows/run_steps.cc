#include "actors/entities/workflows/run_steps.h"

#include <algorithm>
#include <charconv>
#include <chrono>

#include "absl/strings/str_cat.h"
#include "actors/entities/replica/shard_draft.h"
#include "actors/entities/workflows/run_entries.h"
#include "actors/entities/workflows/run_inbox.h"
#include "actors/entities/workflows/run_limits.h"
#include "actors/programs/description/response.h"
#include "actors/runtime/compat/errors.h"
#include "proto/check.h"

namespace troupe::entity_detail {
namespace {

// How the error of a step begins that has taken effect.
constexpr char handled_but[] = "it was handled, but ";

// `printed` is as in a response.
uint16_t status_in(const std::string& printed) {
  constexpr std::string_view head = "http ";
  uint16_t status = 0;
  if (printed.starts_with(head))
    std::from_chars(printed.data() + head.size(), printed.data() + printed.size(), status);
  return status;
}

std::string error_of_answer(const step_answer& answer) {
  if (answer.is_result_lost)
    return absl::StrCat(handled_but, "its result is lost, as is one of more than ",
                        call_table::max_entry_bytes, " bytes; the limit of an answer is ",
                        run_limits::value_bytes);
  const auto text = codec::bare_text_of_error(answer.error);
  return text.empty() ? "an error" : text.substr(0, max_error_bytes);
}

}  // namespace

run_steps::run_steps(entity_write& write)
    : self_(write.self()),
      store_(write.program().at(self_.type),
             write.state() ? *write.state() : write.program().at(self_.type).new_state()) {
  attach(write);
}

void run_steps::attach(entity_write& write) {
  write_ = &write;
  work_ = 0;
  store_.attach(write.shard(), write.rows());
}

// -- how much one handler does --------------------------------------------------------------------

bool run_steps::has_done_share() const { return work_ >= 4 << 20; }

// So a share has about a thousand small steps.
void run_steps::count_work(size_t bytes) { work_ += (4 << 10) + bytes; }

// The bound is half of the leader's for one key, and far above a share.
bool run_steps::fills_queue_of(const step_request& request) const {
  constexpr int64_t max_bytes = 128 << 20;
  const auto& shard = write_->shard();
  const bool is_call = !request.target.key.empty();
  const auto queue = is_call ? shard.store().queue_to(request.target) : timer_queue;
  return request.wrapper != 0 && shard.usage().of(queue, self_) >= max_bytes;
}

void run_steps::resume_after(timer_delay delay) {
  cancel_resume_timer();
  head_.resume_timer = set_timer(*write_, workflow_timer::purpose::resume, delay);
}

void run_steps::cancel_resume_timer() {
  if (head_.resume_timer != 0) write_->cancel(std::exchange(head_.resume_timer, 0));
}

// -- finding a step -------------------------------------------------------------------------------

void run_steps::load() {
  if (std::exchange(is_loaded_, true)) return;
  store_.load_steps();
  for (size_t position = 0; position < size(); ++position) {
    const auto& step = at(position);
    if (head_.renews_children && step.what == journal_step::kind::child)
      renewed_children_.insert(step.target);
    if (step.ended != 0) continue;
    if (step.effect != 0) by_effect_[step.effect] = position;
    if (step.what == journal_step::kind::child) by_child_.emplace(step.target, position);
  }
}

void run_steps::clear() {
  cancel_timers();
  store_.clear_steps();
  index_again();
}

void run_steps::index_again() {
  by_effect_.clear();
  by_child_.clear();
  renewed_children_.clear();
  is_loaded_ = false;
  load();
}

std::optional<size_t> run_steps::find_open(uint64_t effect) const {
  const auto found = by_effect_.find(effect);
  return found != by_effect_.end() ? std::optional(found->second) : std::nullopt;
}

std::vector<size_t> run_steps::open_steps_of_child(const entity_id& child) const {
  std::vector<size_t> found;
  for (auto s = by_child_.lower_bound({child, 0}); s != by_child_.end() && s->first == child; ++s)
    found.push_back(s->second);
  return found;
}

void run_steps::set_effect(size_t position, uint64_t effect) {
  by_effect_.erase(std::exchange(store_.change(position).effect, effect));
  if (effect != 0) by_effect_[effect] = position;
}

// -- beginning and cancelling ---------------------------------------------------------------------

// Such a request would fail the whole write, again at each retry. It fails only its step.
std::string run_steps::obstacle_of(const journal_step& step, const step_request& request) const {
  constexpr size_t of_wrapper = 2 * entity_limits::key_bytes + 64;
  const auto size = request.message.size();
  if (step.what == journal_step::kind::task)
    return run_limits::check("its task has", size, entity_limits::task_bytes - of_wrapper);
  if (const auto why = check_key(request.target.key)) return compat::to_plain(why).text;
  const bool is_child = step.what == journal_step::kind::child;
  if (is_child && step.target == self_) return "a run cannot wait for itself";
  return run_limits::check(is_child ? "its input has" : "its message has", size);
}

// All attempts of an undo step have one task id, by which the worker recognizes a repeat.
void run_steps::start(size_t position, const step_request& request) {
  count_work(request.message.size());
  auto& step = store_.change(position);
  const bool is_repeated = std::exchange(step.awaits_start, false);
  if (step.what >= journal_step::kind::value) return end(position, step.begun);
  if (step.has_timer()) {
    if (request.delay.ms < timer_delay::longest_ms)
      set_effect(position, set_timer(*write_, workflow_timer::purpose::step, request.delay));
    return;
  }
  const bool is_task = step.what == journal_step::kind::task;
  if (!is_task)
    step.target = {request.target.type, request.target.key.substr(0, entity_limits::key_bytes)};
  if (is_task && step.target.key.empty()) step.target.key = write_->next_task_id();
  const auto body = prefix_of_request(step.target.key, self_) + request.message;
  auto error = obstacle_of(step, request);
  if (error.empty() && !write_->program().description().is_readable.at(request.wrapper)(body))
    error = "its message could not be decoded again";
  if (!error.empty() && step.is_undo) return retry_undo_step(position, std::move(error));
  if (!error.empty()) {
    step.error = std::move(error);
    return end(position, step.begun);
  }
  if (step.what == journal_step::kind::child) prepare_child(step.target, is_repeated);
  std::string entry;
  begin_entry(request.wrapper, request.since, entry);
  entry += body;
  set_effect(position, is_task
                           ? write_->add_task(std::move(entry), /*is_readable=*/true)
                           : write_->add_call(step.target, std::move(entry), /*is_readable=*/true));
  if (step.what == journal_step::kind::child) by_child_.emplace(step.target, position);
}

// Otherwise the start that follows would only join the child of the earlier try, and get its end.
void run_steps::prepare_child(const entity_id& child, bool is_repeated) {
  if (is_repeated)
    send_to_run(*write_, child, {.retries = true});
  else if (head_.renews_children && renewed_children_.insert(child).second)
    send_to_run(*write_, child, {.renews = true});
}

// A child that a detached step has too must go on.
void run_steps::cancel(size_t position) {
  const auto& step = at(position);
  if (step.ended != 0 || !step.is_owned() || step.is_withdrawn) return;
  if (step.awaits_start) {
    count_work(0);
    const bool is_task = step.what == journal_step::kind::task;
    return on_answer(position, {.error = is_task ? task_cancelled : workflow_cancelled::what()});
  }
  if (step.what == journal_step::kind::task) write_->cancel(step.effect);
  if (step.what != journal_step::kind::child) return;
  const auto twins = open_steps_of_child(step.target);
  const bool goes_on = std::ranges::any_of(twins, [this](size_t s) { return at(s).is_detached; });
  count_work(0);
  if (!goes_on) send_to_run(*write_, step.target, {.withdraws = true});
  for (const auto twin : twins) {
    if (at(twin).is_detached) continue;
    store_.change(twin).is_withdrawn = true;
    if (goes_on) on_answer(twin, {.error = workflow_cancelled::what()});
  }
}

void run_steps::release_child(size_t position) {
  const auto& step = at(position);
  if (step.what != journal_step::kind::child || step.ended != 0 || step.is_withdrawn) return;
  count_work(0);
  send_to_run(*write_, step.target, {.detaches = true});
  store_.change(position).is_withdrawn = true;
}

void run_steps::cancel_timers() {
  cancel_resume_timer();
  if (head_.undo_alarm != 0) write_->cancel(std::exchange(head_.undo_alarm, 0));
  for (const auto& [effect, position] : by_effect_)
    if (at(position).has_timer() || at(position).failed_attempts != 0) write_->cancel(effect);
}

// -- ending ---------------------------------------------------------------------------------------

void run_steps::end(size_t position, uint64_t event) {
  auto& step = store_.change(position);
  TROUPE_CHECK(step.ended == 0 && event != 0, "a step ends once, at an event");
  step.ended = event;
  step.awaits_start = false;
  by_effect_.erase(step.effect);
  if (step.what == journal_step::kind::child) by_child_.erase({step.target, position});
  if (step.is_undo && head_.undo_alarm != 0) write_->cancel(std::exchange(head_.undo_alarm, 0));
}

void run_steps::set_answer(size_t position, journal_value value) {
  const auto size = value.bytes.size();
  auto excess = run_limits::check("its answer has", size);
  if (excess.empty() && size > run_store::max_answer_in_step)
    excess = run_limits::check("the run's answers would have", head_.row_bytes + size,
                               run_limits::answer_bytes);
  if (excess.empty() && size > run_store::max_answer_in_step)
    excess = run_limits::check("the answers that came at once have", work_ += size,
                               run_limits::answer_bytes_at_once);
  if (excess.empty()) return store_.set_answer(position, std::move(value));
  store_.change(position).error = handled_but + excess;
}

// Nobody reads the answer of an undo step. Only an operator can give such a step up.
void run_steps::on_answer(size_t position, const step_answer& answer) {
  const bool is_undo = at(position).is_undo;
  const bool is_given_up = answer.error == call_failed_by_operator ||
                           answer.error == call_dropped_by_operator ||
                           (head_.undo_alarm != 0 && !has_timer(head_.undo_alarm));
  const bool has_failed = !answer.value && !(is_undo && answer.is_result_lost);
  if (is_undo && has_failed && !is_given_up)
    return retry_undo_step(position, error_of_answer(answer));
  end(position, ++head_.last_event);
  store_.change(position).error = has_failed ? error_of_answer(answer) : "";
  if (has_failed && write_->shard().store().has_large_runs())
    store_.change(position).http_status =
        answer.http_status != 0 ? answer.http_status : status_in(answer.error);
  if (answer.value && !(is_undo && answer.value->size() > run_store::max_answer_in_step))
    set_answer(position, head_.store(*answer.schema, *answer.value));
  else if (!has_failed)
    store_.set_answer(position, head_.store(codec::description_of<std::monostate>().schema, ""));
}

void run_steps::on_timer(size_t position) {
  const auto event = ++head_.last_event;
  auto& step = store_.change(position);
  if (step.is_undo) return set_effect(position, 0);
  step.timed_out = event;
  if (step.what != journal_step::kind::receive) end(position, event);
}

void run_steps::end_receive(size_t position, uint64_t event) {
  const auto& step = at(position);
  end(position, event);
  if (event == step.timed_out) return;
  write_->cancel(step.effect);
  auto message = run_inbox(store_).take_first(step.target.type);
  count_work(0);
  set_answer(position, std::move(message));
}

// -- a retry of the run ---------------------------------------------------------------------------

void run_steps::keep_first(size_t count) {
  if (count >= size()) return;
  store_.keep_first_steps(count);
  index_again();
}

// A call takes effect exactly once, while a task is known by its id and a child by its key.
bool run_steps::may_repeat(size_t position) const {
  const auto& step = at(position);
  if (step.has_timer()) return step.ended == 0 || step.ended == step.timed_out;
  return step.is_owned() && !step.is_given_up && !step.error.empty() &&
         !(step.what == journal_step::kind::call && step.error.starts_with(handled_but));
}

void run_steps::reopen(size_t position) {
  set_effect(position, 0);
  auto& step = store_.change(position);
  step.ended = step.timed_out = step.http_status = 0;
  step.error.clear();
  step.is_withdrawn = false;
  step.awaits_start = true;
}

// -- an undo step that fails ----------------------------------------------------------------------

bool run_steps::has_timer(uint64_t id) const { return write_->shard().has_timer(self_, id); }

// The alarm is a timer of its own, since it must fail to be listed, and a handler that fails
// changes nothing.
void run_steps::raise_alarm(size_t position, std::string error) {
  store_.change(position).error = std::move(error);
  if (head_.undo_alarm == 0)
    head_.undo_alarm = set_timer(*write_, workflow_timer::purpose::undo_alarm, {});
}

void run_steps::retry_undo_step(size_t position, std::string error) {
  const auto earlier = store_.change(position).failed_attempts++;
  const auto pause = std::chrono::seconds(1 << std::min<uint64_t>(earlier, 3));
  set_effect(position, set_timer(*write_, workflow_timer::purpose::step, timer_delay::of(pause)));
  raise_alarm(position, std::move(error));
}

// By default a task has no last attempt, so its step would never fail.
void run_steps::on_failed_attempt(uint64_t task) {
  const auto position = find_open(task);
  if (!position || !at(*position).is_undo) return;
  const auto& tasks = write_->shard().tasks();
  for (const auto& [id, agenda_id] : tasks.pending_of(self_, task, task))
    raise_alarm(*position, tasks.progress_of(agenda_id)->error);
}

// Undo steps run one at a time.
std::optional<size_t> run_steps::failing_undo_step() const {
  if (head_.undo_alarm == 0 || size() == 0 || at(size() - 1).ended != 0) return std::nullopt;
  return size() - 1;
}

bool run_steps::end_pause_of_undo() {
  const auto position = failing_undo_step();
  if (!position || !has_timer(at(*position).effect)) return false;
  write_->cancel(at(*position).effect);
  on_timer(*position);
  return true;
}

// An attempt that is under way ends the step by its response, which finds no alarm.
bool run_steps::give_up_undo(uint64_t dropped_timer) {
  const auto position = failing_undo_step();
  if (!position) return false;
  const auto effect = at(*position).effect;
  if (dropped_timer != head_.undo_alarm && dropped_timer != effect) return false;
  const bool is_paused = effect == 0 || effect == dropped_timer || has_timer(effect);
  if (is_paused || at(*position).what == journal_step::kind::task) write_->cancel(effect);
  if (is_paused) end(*position, ++head_.last_event);
  return is_paused;
}

std::string run_steps::failure_of_undo() const {
  const auto position = failing_undo_step();
  if (!position) return "";
  return absl::StrCat("the undo step `", codec::printable_name(at(*position).name),
                      "` has failed, and is tried again: ", at(*position).error);
}

}  // namespace troupe::entity_detail
