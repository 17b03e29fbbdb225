#include "tools/gateway/retry_queue.h"

#include <algorithm>
#include <utility>

#include "actors/replicated/session_table.h"

namespace troupe::tools {
namespace {

bool is_write(const retry_queue::message& m) { return std::holds_alternative<propose>(m); }

}  // namespace

void retry_queue::add(message m, bool in_session, instant now, on_done done) {
  const uint64_t run = in_session && is_write(m) && timeout_ > duration() ? ++runs_ : 0;
  calls_.push_back({std::move(m), std::move(done), now + timeout_, run});
}

std::optional<retry_queue::attempt> retry_queue::take_attempt(instant now) {
  const auto next = std::ranges::find(calls_, state::waiting, &call::is);
  if (next == calls_.end()) return std::nullopt;
  if (failure_) {
    if (in_flight_ > 0 || now < resume_ || next != calls_.begin()) return std::nullopt;
    probing_ = true;
    for (auto& c : calls_)
      if (!is_write(c.what)) c.is = state::waiting;
  }
  // The session keeps the results of so many runs only.
  const auto has_run = [](const call& c) { return c.run != 0; };
  if (next->run != 0 &&
      next->run - std::ranges::find_if(calls_, has_run)->run >= session_table::max_runs)
    return std::nullopt;
  next->is = state::in_flight;
  ++in_flight_;
  return attempt{first_ + (next - calls_.begin()), message_of(*next)};
}

retry_queue::message retry_queue::message_of(call& c) {
  if (c.run == 0) return timeout_ > duration() ? c.what : std::move(c.what);
  auto& own = std::get<propose>(c.what);
  if (!c.attempts.since) c.attempts.since = seen_;
  const auto oldest = std::ranges::find_if(calls_, [](const call& any) { return any.run != 0; });
  auto commands = std::exchange(own.commands, {});
  propose m = own;
  m.commands.add(
      header_entry({session_, c.run, oldest->run, c.attempts.since->value, commands.size()}));
  m.commands.add_all(commands);
  own.commands = std::move(commands);
  return m;
}

void retry_queue::on_outcome(uint64_t number, outcome o, instant now) {
  auto& c = calls_[number - first_];
  --in_flight_;
  seen_ = std::max(seen_, o.index);
  const bool was_probe = std::exchange(probing_, false);
  c.is = timeout_ == duration() || is_final(c, o) ? state::finished : state::waiting;
  if (c.is == state::waiting) {
    if (!failure_ || was_probe) resume_ = now + backoff_.next();
    failure_ = o.code == raft_errc::outcome_unknown ? raft_errc::not_leader : o.code;
  } else if (was_probe) {
    failure_.reset();
    backoff_.reset();
  }
  c.last = std::move(o);
  if (failure_) finish_overtaken();
}

// Leaves in `o` what the client is told if there is no further attempt.
bool retry_queue::is_final(call& c, outcome& o) {
  constexpr retry_policy policy;
  if (c.run == 0)
    return o.code == raft_errc::none || policy.is_final(o.code) ||
           (is_write(c.what) && is_uncertain(o.code));
  frames_view results = o.results;
  const auto code = c.attempts.on_outcome(policy, o.code, o.index, results,
                                          std::get<propose>(c.what).commands.size());
  if (o.code == raft_errc::none) o.code = code.value_or(raft_errc::busy);
  if (code == raft_errc::none) o.results = frames(results);
  return code.has_value();
}

// Outside the session, a write that a later one may have overtaken keeps its refusal.
void retry_queue::finish_overtaken() {
  bool overtaken = false;
  for (auto c = calls_.rbegin(); c != calls_.rend(); ++c) {
    if (!is_write(c->what)) continue;
    if (overtaken && c->run == 0 && c->is == state::waiting) c->is = state::finished;
    overtaken |= c->is == state::finished || c->attempts.may_be_applied;
  }
}

void retry_queue::deliver(instant now) {
  while (!calls_.empty() && calls_.front().is != state::in_flight) {
    auto& oldest = calls_.front();
    if (oldest.is == state::waiting) {
      if (!failure_ || now < oldest.until) return;
      const bool was_refused = oldest.last && oldest.last->code != raft_errc::none;
      const auto code = oldest.attempts.may_be_applied ? raft_errc::outcome_unknown
                        : was_refused                  ? oldest.last->code
                                                       : *failure_;
      oldest.last = outcome{{}, code, {}, {}, {}};
    }
    const auto finished = std::move(oldest);
    calls_.pop_front();
    ++first_;
    if (calls_.empty()) failure_.reset(), backoff_.reset();
    finished.done(*finished.last);  // NOLINT(bugprone-unchecked-optional-access): it is finished
  }
}

std::optional<instant> retry_queue::paused_until() const {
  return failure_ && in_flight_ == 0 ? std::optional(resume_) : std::nullopt;
}

}  // namespace troupe::tools
