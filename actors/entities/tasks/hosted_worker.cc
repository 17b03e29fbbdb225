#include "actors/entities/tasks/hosted_worker.h"

#include <algorithm>
#include <utility>

#include "actors/runtime/compat/mailbox.h"
#include "proto/trace.h"

namespace troupe::entity_detail {
namespace {

using event_kind = attempt_event::kind;

void tell_courier(caf::event_based_actor* self, attempt_event event) {
  if (const auto courier = caf::actor_cast<caf::actor>(event.attempt->courier))
    self->send(courier, std::move(event));
}

}  // namespace

// -- its state ------------------------------------------------------------------------------------

// An actor has room when it waits for a message. Otherwise tasks would gather in its mailbox, where
// their time runs and nothing can recall them.
size_t hosted_worker::free_slots() const {
  if (is_function()) return slots() - std::min(slots(), queue_.unanswered());
  const auto mailbox = compat::state_of_mailbox(worker_->actor);
  if (mailbox == compat::mailbox_state::closed) return 0;
  return mailbox == compat::mailbox_state::busy && runner_.has_task(worker_->actor) ? 0 : 1;
}

// The attempt of a cancelled task is overdue at once, but may take its time like any other.
bool hosted_worker::is_stuck() const {
  return queue_.running().empty() && queue_.unanswered() != 0 && free_slots() == 0 &&
         now() >= queue_.last_begin() + worker_->options.timeout;
}

std::string hosted_worker::problem() const {
  if (exit_) return "their worker has exited";
  return hang_ ? "their worker hangs in attempts that have timed out" : "";
}

std::string hosted_worker::failure() const {
  constexpr std::chrono::minutes longest_hang(5);
  if (hang_ && now() - hang_->since >= longest_hang) return "the worker of a task hangs";
  if (!is_gone() || !exit_->reason || exit_->reason == caf::exit_reason::user_shutdown) return "";
  return "the worker of a task has exited: " + to_text(exit_->reason);
}

// No message tells that an actor has emptied its mailbox.
std::optional<instant> hosted_worker::next_look() const {
  constexpr duration shortest = std::chrono::milliseconds(1), longest = 100 * shortest;
  if (exit_) return is_gone() ? std::nullopt : std::optional(now() + longest);
  if (!is_function() && queue_.has_waiting())
    return now() + std::clamp((now() - queue_.last_begin()) / 8, shortest, longest);
  if (!queue_.running().empty())
    return queue_.running().begin()->second.counts_from + worker_->options.timeout;
  return problem().empty() ? std::nullopt : std::optional(now() + longest);
}

void hosted_worker::replace(std::shared_ptr<const task_worker> worker) {
  if (exit_) fail_running(make_error(raft_errc::unreachable, problem()), instant::max());
  if (worker_->actor != worker->actor || (is_function() && hang_)) queue_.on_new_worker();
  worker_ = std::move(worker);
  exit_.reset();
  last_failed_ = nullptr;
}

// -- before an attempt ----------------------------------------------------------------------------

void hosted_worker::on_order(const attempt_order& m, attempt_queue::admitted which) {
  if (m.what == attempt_order::kind::offer)
    queue_.offer(m.attempt);
  else if (m.what == attempt_order::kind::withdraw)
    give_up(queue_.withdraw(m.attempt));
  else if (!m.attempt->is_begun_by_leader())
    queue_.make_ready(m.attempt);
  else if (const auto free = free_slots();
           !queue_.add_logged(m.attempt, free, slots() - free, which, now()))
    tell_courier(runner_.self, {event_kind::not_begun, m.attempt});
}

bool hosted_worker::give_turn(attempt_queue::admitted which) {
  const auto free = free_slots();
  const auto a = queue_.give_turn(free, slots() - free, which, now());
  if (a) tell_courier(runner_.self, {event_kind::turn, a});
  return a != nullptr;
}

void hosted_worker::return_waiting() {
  for (const auto& a : queue_.take_waiting())
    tell_courier(runner_.self, {event_kind::not_begun, a});
}

void hosted_worker::begin_ready() {
  while (queue_.has_ready() && free_slots() != 0) {
    if (const auto stopped = queue_.take_stopped()) {
      tell_courier(runner_.self, {event_kind::not_begun, stopped});
      continue;
    }
    auto& [number, run] = queue_.begin(now());
    if (is_function())
      call_function(number, run.attempt);
    else
      ask_actor(number, run);
  }
}

void hosted_worker::ask_actor(uint64_t number, attempt_queue::run& run) {
  const auto& a = run.attempt;
  const auto then = [on_result = runner_.on_result, a, number](std::string result) {
    on_result({a, number, std::move(result)});
  };
  if (const auto request = worker_->ask(runner_.self, worker_->actor, a->task_id, a->body, then)) {
    run.request = *request;
  } else {
    const auto why = make_error(raft_errc::invalid, "the task cannot be decoded");
    runner_.self->send(runner_.self, worker_result{a, number, error_result(why)});
  }
}

// One task that hangs must not take a further thread with each attempt. So its third one only waits
// for the earlier two.
void hosted_worker::call_function(uint64_t number, const attempt_ptr& a) {
  constexpr std::chrono::seconds pause_without_thread(1);
  const auto is_same = [&](const auto& r) { return r.second.attempt->task_id == a->task_id; };
  if (std::ranges::count_if(queue_.overdue(), is_same) >= 2) {
    const auto timeout = error_result(make_error(caf::sec::request_timeout));
    runner_.self->delayed_send(runner_.self, worker_->options.timeout,
                               worker_result{a, number, timeout});
    return;
  }
  const auto started = runner_.threads->run([worker = worker_, a, number] {
    const task_context context(a->task_id, a->failed_attempts + 1, a->should_stop);
    return worker_result{a, number, worker->function(a->body, context)};
  });
  if (started.ok()) return;
  TROUPE_EVENT(warn) << "a task waits: " << started.message();
  runner_.self->delayed_send(runner_.self, pause_without_thread, worker_result{a, number, ""});
}

// -- its end --------------------------------------------------------------------------------------

void hosted_worker::on_result(worker_result m) {
  const bool is_value = m.result.starts_with(value_follows);
  const auto run = queue_.on_answer(m.run, !is_function(), now());
  if (!run) {
    if (is_value) tell_courier(runner_.self, {event_kind::late_result, m.attempt, m.result});
  } else if (m.result.empty() || (!is_value && has_bounced(m.result))) {
    tell_courier(runner_.self, {event_kind::not_begun, m.attempt});
  } else {
    last_failed_ = is_value || is_function() ? nullptr : m.attempt;
    tell_courier(runner_.self,
                 {event_kind::ended, m.attempt, std::move(m.result), now() - run->began});
  }
}

bool hosted_worker::has_bounced(const std::string& error) const {
  return !is_function() && error_in(error) == caf::sec::request_receiver_down &&
         compat::state_of_mailbox(worker_->actor) == compat::mailbox_state::closed;
}

// The result would still be of use, but an actor may never answer.
std::optional<attempt_queue::run> hosted_worker::give_up(std::optional<attempt_queue::run> run) {
  if (run) run->attempt->should_stop = true;
  if (run && run->request)
    compat::time_out_request(runner_.self, *run->request, late_result_timeout);
  return run;
}

void hosted_worker::expire() {
  if (exit_)
    settle_exit();
  else if (!queue_.running().empty())
    fail_running(make_error(caf::sec::request_timeout), now() - worker_->options.timeout);
  watch_for_hang();
}

// The shards learn whose attempts hang before they go to another host.
void hosted_worker::watch_for_hang() {
  constexpr std::chrono::seconds time_to_return(1);
  if (exit_ || !is_stuck()) return hang_.reset();
  if (!hang_) hang_ = {now()};
  if (hang_->is_reported || now() - hang_->since < time_to_return) return;
  hang_->is_reported = true;
  for (const auto& [number, run] : queue_.overdue())
    tell_courier(runner_.self, {event_kind::hangs, run.attempt});
}

void hosted_worker::fail_running(const caf::error& why, instant counted_from) {
  while (const auto run = give_up(queue_.expire(counted_from)))
    tell_courier(runner_.self,
                 {event_kind::timed_out, run->attempt, error_result(why), now() - run->began});
}

void hosted_worker::abandon_running() {
  while (const auto run = give_up(queue_.expire(instant::max())))
    tell_courier(runner_.self, {event_kind::abandoned, run->attempt});
}

// -- crashes --------------------------------------------------------------------------------------

void hosted_worker::on_actor_exit(const caf::down_msg& m) {
  if (!exit_ && worker_->actor.address() == m.source) exit_ = {m.reason, now()};
}

// A program may supervise its actor. If it does not, a task that has ended this one would end that
// of each host in turn.
void hosted_worker::settle_exit() {
  constexpr std::chrono::milliseconds time_to_replace(500);
  if (is_gone() || now() < exit_->at + time_to_replace) return;
  exit_->is_final = true;
  if (failure().empty())
    return fail_running(make_error(raft_errc::unreachable, problem()), instant::max());
  TROUPE_EVENT(error) << failure();
  std::vector<attempt_ptr> attempts;
  take_running(attempts);
  // CAF may answer with the exception just before the actor exits.
  if (attempts.empty() && last_failed_) attempts.push_back(last_failed_);
  blame(runner_.self, attempts);
}

void hosted_worker::take_running(std::vector<attempt_ptr>& suspects) {
  if (is_function())
    for (const auto& [number, run] : queue_.overdue()) suspects.push_back(run.attempt);
  while (const auto run = give_up(queue_.expire(instant::max()))) suspects.push_back(run->attempt);
}

void hosted_worker::blame(caf::event_based_actor* self, const std::vector<attempt_ptr>& attempts) {
  for (const auto& a : attempts) {
    const bool may_be_innocent = a->is_suspect() && attempts.size() > 1;
    tell_courier(self, {may_be_innocent ? event_kind::lost : event_kind::crashed, a});
  }
}

}  // namespace troupe::entity_detail
