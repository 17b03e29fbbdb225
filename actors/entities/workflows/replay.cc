#include "actors/entities/workflows/replay.h"

#include <algorithm>
#include <array>
#include <bit>
#include <stdexcept>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/programs/description/response.h"
#include "actors/runtime/compat/errors.h"
#include "actors/types/value_hash.h"

namespace troupe::entity_detail {
namespace {

using step_kind = journal_step::kind;
constexpr uint64_t never = UINT64_MAX;

// A later release may append fields to the message, and may change how long a step waits.
uint64_t hash_of_request(const step_request& r) {
  const auto of_message = r.schema != nullptr ? codec::hash_of_value(*r.schema, r.message) : 0;
  return of_message ^ std::rotl(codec::hash_of(r.target.key), 1) ^
         (uint64_t{r.wrapper} << 32 | r.target.type);
}

std::string quoted_name(const std::string& step) {
  return absl::StrCat("`", codec::printable_name(step), "`");
}

// Such a request would fail the whole write, again at each retry. It fails only its step.
std::string obstacle_of(const step_request& r) {
  if (r.what == step_kind::call || r.what == step_kind::child)
    if (const auto why = check_key(r.target.key)) return compat::to_plain(why).text;
  constexpr size_t of_wrapper = 2 * entity_limits::key_bytes + 64;
  const auto limit =
      (r.what == step_kind::task ? entity_limits::task_bytes : entity_limits::call_bytes) -
      of_wrapper;
  return r.message.size() > limit ? absl::StrCat("its message has more than ", limit, " bytes")
                                  : "";
}

}  // namespace

std::string entry_of_timer(const shard_program& program, const entity_id& run,
                           const workflow_timer& timer) {
  const auto& name = program.at(run.type).name;
  const auto wrapper =
      id_of_name(absl::StrCat(name, "/timer/", std::string(workflow_timer::log_name)));
  std::string entry;
  begin_entry(wrapper, {}, entry);
  entry += prefix_of_timer(run.key, timer.id);
  codec::append(entry, timer);
  return entry;
}

uint64_t set_timer(entity_write& write, workflow_timer::purpose what, timer_delay delay) {
  auto entry = entry_of_timer(write.program(), write.self(), {what, write.next_id()});
  return write.add_timer(delay, std::move(entry), /*is_readable=*/true);
}

void replay::suspend() {
  is_suspended_ = true;
  throw suspension();
}

void replay::stop(std::string why) {
  if (!is_suspended_) difference_ = std::move(why);
  suspend();
}

void replay::restart() {
  restarts_ |= !is_suspended_;
  suspend();
}

std::string replay::difference() const {
  if (!difference_.empty() || reached_ == journal_.steps.size()) return difference_;
  return absl::StrCat("it does not reach the step ", quoted_name(at(reached_).name));
}

// -- cancellation ---------------------------------------------------------------------------------
//
// The function gets it once: where it waits for time, a message or a child, or else at its next
// step. So it knows how each of its calls has ended.

bool replay::has_cancellation_before(uint64_t event) const {
  return journal_.cancelled != 0 && journal_.cancelled <= event && !has_thrown_cancellation_ &&
         !is_undoing_;
}

void replay::throw_cancellation() {
  has_thrown_cancellation_ = true;
  throw workflow_cancelled();
}

// -- beginning a step -----------------------------------------------------------------------------

size_t replay::begin(step_request request) {
  if (is_suspended_) suspend();
  auto& steps = journal_.steps;
  const bool is_new = reached_ == steps.size();
  if (request.what < step_kind::value &&
      has_cancellation_before(is_new ? never : at(reached_).begun))
    throw_cancellation();
  const auto hash = hash_of_request(request);
  if (is_new) {
    journal_step step{std::move(request.name), request.what, hash, request.target};
    step.is_undo = is_undoing_;
    step.begun = journal_.last_event;
    start(step, request);
    steps.push_back(std::move(step));
  } else if (at(reached_).name != request.name) {
    stop(absl::StrCat("it begins the step ", quoted_name(request.name), " in place of ",
                      quoted_name(at(reached_).name)));
  } else if (at(reached_).what != request.what || at(reached_).request_hash != hash) {
    stop(absl::StrCat("the step ", quoted_name(request.name), " has another target or message"));
  }
  return reached_++;
}

void replay::start(journal_step& step, const step_request& request) {
  if (step.what == step_kind::named_undo) step.ended = step.begun;
  if (step.what >= step_kind::value) return;
  if (step.has_timer()) {
    if (request.delay.ms < timer_delay::longest_ms)
      step.effect = set_timer(write_, workflow_timer::purpose::step, request.delay);
    return;
  }
  const auto& readers = write_.program().description().is_readable;
  if (!readers.contains(request.wrapper))
    stop(absl::StrCat("the target of the step ", quoted_name(step.name),
                      " is missing from spawn_entities"));
  const bool is_task = step.what == step_kind::task;
  if (is_task) step.target.key = write_.next_task_id();
  const auto body = prefix_of_request(step.target.key, write_.self()) + request.message;
  step.error = obstacle_of(request);
  if (step.error.empty() && !readers.at(request.wrapper)(body))
    step.error = "its message could not be decoded again";
  if (!step.error.empty()) {
    step.ended = step.begun;
    return;
  }
  std::string entry;
  begin_entry(request.wrapper, request.since, entry);
  entry += body;
  step.effect = is_task ? write_.add_task(std::move(entry), /*is_readable=*/true)
                        : write_.add_call(step.target, std::move(entry), /*is_readable=*/true);
}

size_t replay::record(std::string name, const codec::description& type, std::string value) {
  const auto position = begin({step_kind::value, std::move(name)});
  if (auto& step = journal_.steps[position]; step.ended == 0) {
    step.ended = step.begun;
    step.value = journal_.store(type.schema, std::move(value));
  }
  return position;
}

void replay::add_undo(step_request request) {
  begin({step_kind::named_undo, request.name});
  undo_.emplace_back(std::move(request), reached_);
}

// A step must not take effect after the one that undoes it. A changed function cancels nothing.
void replay::settle(size_t count) {
  const auto is_under_way = [](const journal_step& s) {
    return s.ended == 0 && (s.what == step_kind::call || s.what == step_kind::task);
  };
  const auto steps = std::span(journal_.steps).first(count);
  if (std::ranges::none_of(steps, is_under_way)) return;
  if (!is_suspended_ && reached_ == journal_.steps.size())
    for (const auto& s : steps)
      if (is_under_way(s) && s.what == step_kind::task && !s.is_undo) write_.cancel(s.effect);
  suspend();
}

void replay::undo() {
  std::optional<step_failed> first_error;
  is_undoing_ = true;
  while (!undo_.empty()) {
    auto [request, steps_before] = std::move(undo_.back());
    undo_.pop_back();
    settle(steps_before);
    const std::array step{begin(std::move(request))};
    await_first(step);
    if (const auto& s = at(step[0]); !s.error.empty() && !first_error)
      first_error.emplace(s.name, s.error);
  }
  is_undoing_ = false;
  if (first_error) throw *std::move(first_error);
}

// -- waiting for a step ---------------------------------------------------------------------------

std::vector<journal_message>::iterator replay::message_for(const journal_step& step) {
  return std::ranges::find_if(journal_.inbox, [&](const journal_message& m) {
    return m.type == step.target.type && (step.timed_out == 0 || m.arrived < step.timed_out);
  });
}

// The event at which the step has ended, or would end if the function waited for it.
uint64_t replay::end_of(const journal_step& step) {
  if (step.ended != 0) return step.ended;
  if (step.what != step_kind::receive) return never;
  if (const auto message = message_for(step); message != journal_.inbox.end())
    return message->arrived;
  return step.timed_out != 0 ? step.timed_out : never;
}

// A `receive` that has lost a race takes no message, so that a later one gets it.
size_t replay::await_first(std::span<const size_t> steps) {
  if (is_suspended_) suspend();
  if (steps.empty()) throw std::invalid_argument("first_of needs a step");
  const auto first = std::ranges::min_element(steps, {}, [&](size_t s) { return end_of(at(s)); });
  auto& step = journal_.steps[*first];
  const auto end = end_of(step);
  const auto may_last = [&](size_t s) {
    return at(s).has_timer() || at(s).what == step_kind::child;
  };
  const auto is_call = [&](size_t s) { return at(s).what == step_kind::call; };
  if (has_cancellation_before(end) && std::ranges::any_of(steps, may_last) &&
      std::ranges::none_of(steps, is_call))
    throw_cancellation();
  // Only a changed function could take a message before it has reached all steps.
  if (end == never || (step.ended == 0 && reached_ < journal_.steps.size())) suspend();
  if (step.ended == 0 && end != step.timed_out) {
    const auto message = message_for(step);
    step.value = std::move(message->value);
    journal_.inbox.erase(message);
    write_.cancel(step.effect);
  }
  step.ended = end;
  return first - steps.begin();
}

bool replay::await_failure(size_t position) {
  await_first(std::array{position});
  const auto& step = at(position);
  if (step.what == step_kind::task && has_cancellation_before(step.ended) &&
      (step.error == task_cancelled || step.error == task_cancelled_in_time))
    throw_cancellation();
  return !step.error.empty();
}

std::optional<std::string> replay::await(size_t position, const codec::description& type) {
  const auto& step = at(position);
  if (await_failure(position)) throw step_failed(step.name, step.error);
  if (step.ended == step.timed_out) return std::nullopt;
  const auto& written = journal_.schemas.at(step.value.schema);
  const auto& bytes = rows_.answer_of(position);
  if (written == type.schema) return bytes;
  const auto how = codec::conversion::between(written, type.schema, "its answer");
  auto own = how.ok() ? (*how)(bytes) : how.status();
  if (own.ok()) return *std::move(own);
  stop(absl::StrCat("the step ", quoted_name(step.name), " cannot read ", own.status().message()));
}

}  // namespace troupe::entity_detail
