#include "actors/entities/workflows/replay.h"

#include <algorithm>
#include <array>
#include <exception>
#include <random>
#include <ranges>
#include <stdexcept>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/entities/replica/shard_draft.h"
#include "actors/entities/workflows/run_entries.h"
#include "actors/entities/workflows/run_inbox.h"
#include "actors/entities/workflows/run_limits.h"
#include "actors/entities/workflows/run_steps.h"
#include "actors/programs/description/response.h"
#include "actors/types/value_hash.h"

namespace troupe::entity_detail {
namespace {

using step_kind = journal_step::kind;
constexpr uint64_t never = UINT64_MAX;

// An earlier release has stored the whole name.
bool is_named(const journal_step& step, std::string_view name) {
  return step.name == name || step.name == name.substr(0, run_limits::name_bytes);
}

// In release 0.7.0 a cancellation was a std::exception.
struct old_cancellation : workflow_cancelled, std::runtime_error {
  old_cancellation() : runtime_error(workflow_cancelled::what()) {}
};

std::string quoted_name(const std::string& step) {
  return absl::StrCat("`", codec::printable_name(step), "`");
}

}  // namespace

replay::replay(run_steps& run, rules by, std::function<bool()> park)
    : run_(run),
      rules_(by),
      journal_(run.store().head()),
      park_(std::move(park)),
      clock_(run.size() == 0 ? journal_.last_event : 0) {}

const std::string& replay::key() const { return run_.self().key; }
uint64_t replay::version() const { return journal_.version; }
const journal_step& replay::at(size_t step) const { return run_.at(step); }

bool replay::is_next(std::string_view name) const {
  return !is_at_end() && is_named(at(reached_), name);
}

// Before its end the journal has the effects already, and a changed function must have none.
bool replay::is_at_end() const { return reached_ == run_.size(); }

std::string replay::difference() const {
  if (!difference_.empty() || is_at_end()) return difference_;
  return absl::StrCat("it does not reach the step ", quoted_name(at(reached_).name));
}

// -- leaving the function -------------------------------------------------------------------------

void replay::check_is_running() {
  if (is_suspended_) suspend();
  if (!limit_.empty() && !is_undoing_) throw limit_reached{limit_};
}

void replay::suspend() {
  is_suspended_ = true;
  throw suspension();
}

void replay::stop(std::string why) {
  if (!is_suspended_) difference_ = std::move(why);
  suspend();
}

// A round that began after a cancellation may have no step at which to get it.
void replay::restart(std::string input) {
  finish();
  if (has_cancellation_before(run_.size() != 0 ? at(0).begun : never)) throw_cancellation();
  if (const auto why = run_limits::check("the input of the restart has", input.size());
      !why.empty())
    throw limit_reached{limit_ = why};
  for (size_t step = 0; step < reached_ && is_at_end(); ++step) {
    if (run_.has_done_share()) pause({});
    run_.release_child(step);
  }
  next_input_ = std::move(input);
  suspend();
}

void replay::park(condition until) {
  awaited_ = &until;
  const bool goes_on = is_at_end() && park_();
  awaited_ = nullptr;
  if (!goes_on) suspend();
}

void replay::wait_until(condition holds) {
  if (!holds()) park(holds);
}

// Any event ends the pause.
void replay::pause(timer_delay delay) {
  run_.resume_after(delay);
  park([] { return true; });
}

// -- cancellation ---------------------------------------------------------------------------------
//
// The function gets it once: where it waits for time, a message or a child, or else at its next
// step. So it knows how each of its calls has ended.

bool replay::has_cancellation_before(uint64_t event) const {
  return journal_.cancelled != 0 && journal_.cancelled <= event && !has_thrown_cancellation_ &&
         !is_undoing_;
}

// If the function goes on, its end does not wait for the tasks and children that it has begun so
// far.
void replay::throw_cancellation() {
  has_thrown_cancellation_ = true;
  clock_ = std::max(clock_, journal_.cancelled);
  for (size_t step = 0; step < reached_; ++step)
    if (at(step).what != step_kind::call) note(step, interest::lost);
  if (rules_ == rules::of_0_7) throw old_cancellation();
  throw workflow_cancelled();
}

// -- beginning a step -----------------------------------------------------------------------------

// A later release may append fields to the message, and may change how long a step waits.
size_t replay::begin(step_request request) {
  check_is_running();
  if (request.what < step_kind::value &&
      has_cancellation_before(is_at_end() ? clock_ : at(reached_).begun))
    throw_cancellation();
  if (is_at_end()) await_room_for(request);
  const auto hash = hash_of_request(
      request.target, request.wrapper,
      request.schema != nullptr ? codec::hash_of_value(*request.schema, request.message) : 0);
  const bool is_new = is_at_end();
  if (is_new) {
    add_step(request, hash);
  } else {
    check_is_unchanged(request, hash);
    if (at(reached_).awaits_start || (journal_.is_retrying && run_.may_repeat(reached_)))
      repeats_.emplace(reached_, std::move(request));
  }
  const auto& step = at(reached_++);
  interests_.push_back(interest::none);
  clock_ = std::max(clock_, step.begun);
  if (step.what == step_kind::limit) throw limit_reached{limit_ = step.error};
  if (!std::current_exception()) steps_outside_catch_ = reached_;
  if (!is_new && is_at_end()) repeat_needed_steps();
  return reached_ - 1;
}

void replay::await_room_for(const step_request& request) {
  constexpr std::chrono::seconds pause_at_full_queue(1);
  while (run_.has_done_share() || run_.fills_queue_of(request))
    pause(run_.has_done_share() ? timer_delay() : timer_delay::of(pause_at_full_queue));
}

// After a pause, a task has missed the cancellation of the others.
void replay::start(size_t step, const step_request& request) {
  run_.start(step, request);
  if (request.what == step_kind::task && has_cancellation_before(never)) run_.cancel(step);
}

// A full run still names undo steps, since the step before such a one has taken effect.
std::string replay::limit_for(const step_request& request) const {
  if (is_undoing_) return "";
  const size_t room = request.what == step_kind::named_undo ? 3 : 1;
  auto why =
      run_limits::check("the run would have", run_.size() + 1, room * run_limits::steps, "steps");
  if (why.empty())
    why = run_limits::check("the run's steps and answers have", journal_.row_bytes,
                            room * run_limits::journal_bytes);
  return why;
}

// A limit is in the journal, so that each replay meets it at the same step.
void replay::add_step(const step_request& request, uint64_t hash) {
  if (request.wrapper != 0 &&
      !run_.write().program().description().is_readable.contains(request.wrapper))
    stop(absl::StrCat("the target of the step ", quoted_name(request.name),
                      " is missing from spawn_entities"));
  journal_step step{.name = request.name.substr(0, run_limits::name_bytes),
                    .what = request.what,
                    .request_hash = hash,
                    .target = {request.target.type, ""},
                    .is_undo = is_undoing_,
                    .begun = clock_,
                    .error = limit_for(request)};
  if (!step.error.empty()) step.what = step_kind::limit;
  start(run_.store().add(std::move(step)), request);
}

// A corrected release may mend the request of an undo step that has failed.
void replay::check_is_unchanged(const step_request& request, uint64_t hash) {
  const auto& step = at(reached_);
  if (step.what == step_kind::limit && !is_undoing_) return;
  if (!is_named(step, request.name))
    stop(absl::StrCat("it begins the step ", quoted_name(request.name), " in place of ",
                      quoted_name(step.name)));
  if (step.what != request.what || (step.request_hash != hash && step.failed_attempts == 0))
    stop(absl::StrCat("the step ", quoted_name(request.name), " has another target or message"));
}

size_t replay::record(std::string name, const codec::description& type,
                      absl::FunctionRef<std::string()> make) {
  const bool is_new = is_at_end();
  const auto step = begin({step_kind::value, std::move(name)});
  if (is_new) run_.store().set_answer(step, run_.store().head().store(type.schema, make()));
  return step;
}

size_t replay::record_time(std::string name) {
  using date = std::chrono::sys_time<std::chrono::milliseconds>;
  return record(std::move(name), codec::description_of<date>(),
                [this] { return codec::encode(date(run_.write().calendar_time())); });
}

size_t replay::record_random(std::string name) {
  return record(std::move(name), codec::description_of<uint64_t>(), [] {
    thread_local std::random_device rng;
    return codec::encode(uint64_t{rng()} << 32 | rng());
  });
}

// The journal has it, since a cancellation or an operator must know without the function.
void replay::detach(size_t step) {
  check_is_running();
  if (at(step).is_owned()) run_.store().change(step).is_detached = true;
}

void replay::give_up(size_t step) {
  check_is_running();
  if (at(step).what != step_kind::task && at(step).what != step_kind::child) return;
  note(step, interest::given_up);
  if (run_.write().shard().store().has_large_runs() && !at(step).is_given_up)
    run_.store().change(step).is_given_up = true;
  cancel(step);
}

// Each pass reports all values again, so the last one stays.
void replay::report(const codec::description& type, std::string progress) {
  check_is_running();
  if (const auto why =
          run_limits::check("the progress has", progress.size(), run_limits::progress_bytes);
      !why.empty())
    throw std::length_error(why);
  auto& head = run_.store().head();
  if (run_.write().shard().store().has_large_runs())
    head.progress = head.store(type.schema, std::move(progress));
}

void replay::add_undo(step_request request) {
  begin({step_kind::named_undo, request.name});
  undo_.push_back(std::move(request));
}

// -- a retry of the run ---------------------------------------------------------------------------
//
// The function has just reached the last step of the journal. No step of the journal depends on an
// end that it has not learnt of yet, so such a step can begin again.

// A timer that has fired may have been the deadline of the other steps.
void replay::reopen_steps() {
  const bool has_others = std::ranges::any_of(std::views::keys(repeats_), [this](size_t step) {
    return interests_[step] == interest::none && at(step).what != step_kind::sleep;
  });
  for (const auto& [step, request] : repeats_) {
    const bool waits_again =
        request.what == step_kind::receive || (request.may_be_deadline && has_others);
    const bool is_undone = step < undone_ && at(step).is_owned();
    if (at(step).timed_out != 0 ? interests_[step] == interest::none && waits_again
                                : interests_[step] <= interest::lost && !is_undone)
      run_.reopen(step);
  }
}

// The loser of a race begins again only if the function waits for it again.
void replay::repeat_needed_steps() {
  if (std::exchange(run_.store().head().is_retrying, false)) reopen_steps();
  std::vector<size_t> needed;
  for (const auto step : std::views::keys(repeats_))
    if (interests_[step] == interest::none || at(step).has_timer()) needed.push_back(step);
  repeat(needed);
}

void replay::repeat(std::span<const size_t> steps) {
  if (repeats_.empty() || !is_at_end()) return;
  for (const auto step : steps) {
    if (at(step).awaits_start) await_room_for(repeats_.at(step));
    if (at(step).awaits_start) start(step, repeats_.at(step));
    repeats_.erase(step);
  }
}

// Steps that began outside a `catch` block may be work of their own, which must not happen twice.
resumption replay::resumption_after(const step_failed& error) const {
  if (!error.position_) return {};
  const auto before = steps_before_.at(*error.position_);
  return {reached_ - before, steps_outside_catch_ > before || !run_.may_repeat(*error.position_)};
}

// -- waiting for a step ---------------------------------------------------------------------------

// The event at which the step has ended, or would end if the function waited for it.
uint64_t replay::end_of(const journal_step& step) const {
  if (step.ended != 0) return step.ended;
  if (step.what != step_kind::receive) return never;
  return std::min(run_inbox(run_.store()).first_arrival(step.target.type).value_or(never),
                  step.timed_out != 0 ? step.timed_out : never);
}

void replay::note(size_t step, interest shown) {
  interests_[step] = std::max(interests_[step], shown);
  if ((shown == interest::won || shown == interest::seen) && !at(step).error.empty())
    steps_before_.try_emplace(step, reached_);
}

void replay::throw_failure(size_t step) const {
  step_failed failure(at(step).name, at(step).error, at(step).http_status);
  failure.position_ = step;
  throw failure;
}

// A `receive` that has lost a race takes no message, so that a later one gets it.
size_t replay::await_first(std::span<const size_t> steps) {
  check_is_running();
  if (steps.empty()) throw std::invalid_argument("first_of needs a step");
  repeat(steps);
  if (is_at_end() && run_.has_done_share()) pause({});
  const auto any_is = [&](auto... kinds) {
    return std::ranges::any_of(steps, [&](size_t s) { return ((at(s).what == kinds) || ...); });
  };
  const auto is_interrupted = [&](uint64_t end) {
    return has_cancellation_before(end) && !any_is(step_kind::call) &&
           any_is(step_kind::sleep, step_kind::receive, step_kind::child);
  };
  auto first = steps.begin();
  auto end = never;
  wait_until([&] {
    first = std::ranges::min_element(steps, {}, [this](size_t s) { return end_of(at(s)); });
    end = end_of(at(*first));
    return end != never || is_interrupted(end);
  });
  if (is_interrupted(end)) throw_cancellation();
  if (at(*first).ended == 0) {
    // Only a changed function could take a message before it has reached all steps.
    if (!is_at_end()) suspend();
    run_.end_receive(*first, end);
  }
  clock_ = std::max(clock_, end);
  for (const auto s : steps) note(s, s == *first ? interest::won : interest::lost);
  return first - steps.begin();
}

// The first wait only spares a parked function a switch of threads for each answer.
void replay::await_all(std::span<const size_t> steps) {
  check_is_running();
  repeat(steps);
  auto open = steps.begin();
  wait_until([&] {
    while (open != steps.end() && at(*open).ended != 0) ++open;
    return open == steps.end() || at(*open).what == step_kind::receive ||
           has_cancellation_before(never);
  });
  for (const auto step : steps) await_first(std::array{step});
  for (const auto step : steps) note(step, interest::seen);
}

bool replay::await_failure(size_t step) {
  await_first(std::array{step});
  note(step, interest::seen);
  const auto& error = at(step).error;
  if (at(step).what == step_kind::task && has_cancellation_before(at(step).ended) &&
      (error == task_cancelled || error == task_cancelled_in_time))
    throw_cancellation();
  return !error.empty();
}

std::optional<std::string> replay::await(size_t step, const codec::description& type) {
  if (await_failure(step)) throw_failure(step);
  if (at(step).ended == at(step).timed_out) return std::nullopt;
  auto own = run_.store().convert(run_.store().answer_of(step), type.schema, "its answer");
  if (own.ok()) return *std::move(own);
  stop(absl::StrCat("the step ", quoted_name(at(step).name), " cannot read ",
                    own.status().message()));
}

// -- the end of the steps -------------------------------------------------------------------------

void replay::cancel(size_t step) {
  if (!is_at_end()) return;
  if (run_.has_done_share()) pause({});
  run_.cancel(step);
}

// Cancels all tasks and children, and waits for those and for the calls.
void replay::settle() {
  if (!is_at_end()) return;
  for (auto step = settled_; step < reached_; ++step) cancel(step);
  wait_until([this] {
    while (settled_ < reached_ && (at(settled_).ended != 0 || !at(settled_).is_owned())) ++settled_;
    return settled_ == reached_;
  });
}

// A child that has lost is cancelled last, since another step may have joined it too. A task that
// has outlasted a cancellation gave its answer, so that the function could name its undo step.
void replay::finish() {
  check_is_running();
  for (size_t step = 0; step < reached_; ++step)
    if (interests_[step] == interest::lost && at(step).what == step_kind::task) cancel(step);
  for (size_t step = undone_; step < reached_; ++step) {
    const bool is_unseen = interests_[step] == interest::none || interests_[step] == interest::won;
    if (is_unseen && at(step).is_owned() && await_failure(step)) throw_failure(step);
    if (interests_[step] == interest::seen && at(step).what == step_kind::task &&
        has_cancellation_before(at(step).ended))
      throw_cancellation();
  }
  settle();
}

// A step must not take effect after the one that undoes it.
void replay::undo() {
  if (is_suspended_) suspend();
  std::optional<step_failed> first_error;
  is_undoing_ = true;
  for (settle(); !undo_.empty(); settle()) {
    run_undo_step(undo_.back());
    undo_.pop_back();
    if (const auto& step = at(reached_ - 1); !step.error.empty() && !first_error)
      first_error.emplace(step.name, step.error, step.http_status);
  }
  is_undoing_ = false;
  undone_ = reached_;
  if (first_error) throw *std::move(first_error);
}

void replay::run_undo_step(const step_request& request) {
  const auto step = begin(request);
  while (at(step).ended == 0) {
    if (at(step).effect == 0 && is_at_end()) run_.start(step, request);
    park([&] { return at(step).ended != 0 || at(step).effect == 0; });
  }
  clock_ = std::max(clock_, at(step).ended);
}

}  // namespace troupe::entity_detail
