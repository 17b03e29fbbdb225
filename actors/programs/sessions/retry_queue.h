// The requests of one client on their way to the leader, oldest first. It decides which one is sent
// next, and when another attempt follows an outcome that is not final (retry_rules.h). The front
// actor, the Redis gateway and ctl use it.
//
// It has no actor, clock or I/O, and no bound on what it holds.
#pragma once

#include <algorithm>
#include <deque>
#include <optional>
#include <string>
#include <utility>

#include "actors/core/backoff.h"
#include "actors/programs/sessions/bundle.h"
#include "actors/programs/sessions/retry_rules.h"
#include "actors/programs/sessions/session_table.h"
#include "actors/protocol/messages/messages.h"
#include "proto/check.h"

namespace troupe {

template <class Request = retry_state>
class retry_queue {
 public:
  explicit retry_queue(const retry_options& options)
      : options_(options), backoff_(std::chrono::milliseconds(2), options.longest_pause) {}

  Request& add(retry_kind kind, instant deadline) {
    auto& r = all_.emplace_back();
    r.number = ++added_;
    r.kind = kind;
    r.deadline = deadline;
    if (kind == retry_kind::bundle) r.number_in_session = ++bundles_;
    return r;
  }

  bool empty() const { return all_.empty(); }
  size_t size() const { return all_.size(); }
  Request& oldest() { return all_.front(); }
  const Request& oldest() const { return all_.front(); }
  Request& newest() { return all_.back(); }
  // Returns the request with this number, or null if it has been removed.
  Request* find(uint64_t number) {
    return empty() || number < oldest().number ? nullptr : &all_[number - oldest().number];
  }

  // -- attempts --

  // The request that is to be sent now, if any.
  Request* next(instant now) {
    const auto r = std::ranges::find(all_, retry_phase::waiting, &retry_state::phase);
    if (r == all_.end()) return nullptr;
    if (failure_ && now < resume_) return nullptr;
    const bool only_oldest_may_go = failure_ && options_.tries_oldest_alone;
    if (only_oldest_may_go && (r != all_.begin() || has_in_flight())) return nullptr;
    // The session table keeps the results of `max_bundles` bundles only, so a bundle waits while it
    // is that far ahead of the oldest one.
    if (r->number_in_session != 0 &&
        r->number_in_session - oldest_bundle() >= session_table::max_bundles)
      return nullptr;
    return &*r;
  }

  void begin_attempt(Request& r) {
    is_probing_ = failure_.has_value();
    if (is_probing_ && options_.tries_oldest_alone)
      for (auto& any : all_)
        if (any.kind == retry_kind::read) any.phase = retry_phase::waiting;
    r.phase = retry_phase::in_flight;
  }

  // Returns the header entry that precedes the `count` commands in an attempt of bundle `r`.
  std::string header_for(Request& r, uint32_t count) {
    r.count = count;
    if (!r.since) r.since = seen_;
    return header_entry(
        {options_.session, r.number_in_session, oldest_bundle(), r.since->value, count});
  }

  // Records the outcome of an attempt; for an attempt without an answer, pass `outcome_unknown`.
  // Returns the part of `o.results` that belongs to the request's own commands or queries.
  frames_view on_outcome(Request& r, const outcome& o, instant now) {
    // An applied write may lower `seen_`, because the log of a group that was removed and created
    // again begins at index 1.
    const bool is_applied = r.kind != retry_kind::read && o.code == raft_errc::none;
    seen_ = is_applied ? o.index : std::max(seen_, o.index);
    frames_view results = o.results;
    r.code = o.code;
    r.index = o.index;
    const bool is_final = settle_attempt(r, results, options_);
    r.phase = is_final ? retry_phase::finished : retry_phase::waiting;
    const bool was_probe = std::exchange(is_probing_, false);
    if (!is_final) {
      if (!failure_ || was_probe) resume_ = now + backoff_.next();
      failure_ = r.code == raft_errc::outcome_unknown ? raft_errc::not_leader : r.code;
    } else if (was_probe) {
      end_failure();
    }
    if (failure_) finish_overtaken();
    return results;
  }

  // The oldest request, a bundle that was applied, is sent as a new one, with what the
  // client has left in it. Precondition: all requests are bundles, and no later one was sent.
  void renew_oldest() {
    TROUPE_CHECK(oldest().is_finished() && !has_in_flight(),
                 "a bundle that may be in the log keeps its number");
    for (auto& r : all_) ++r.number_in_session;
    ++bundles_;
    oldest().phase = retry_phase::waiting;
    oldest().may_be_applied = false;
    oldest().since.reset();
  }
  void pause_until(instant resume) {
    failure_ = raft_errc::busy;
    resume_ = resume;
  }

  // Notes that the log has reached `index`. New bundles use the greatest such index as `since`: the
  // later it is, the less likely a bundle is refused as expired.
  void note_index(log_index index) { seen_ = std::max(seen_, index); }

  bool is_retrying() const { return failure_.has_value(); }
  // The end of the pause after a failure: next() may then return a request without a new outcome.
  std::optional<instant> paused_until() const {
    if (!failure_ || (options_.tries_oldest_alone && has_in_flight())) return std::nullopt;
    return resume_;
  }

  // -- answers --

  // Removes the oldest request if it is finished, or would be repeated after its deadline.
  std::optional<Request> take_finished(instant now) {
    if (empty() || oldest().phase == retry_phase::in_flight) return std::nullopt;
    if (auto& r = oldest(); !r.is_finished()) {
      if (!failure_ || now < r.deadline) return std::nullopt;
      if (r.may_be_applied) r.code = raft_errc::outcome_unknown;
      if (r.code == raft_errc::none) r.code = *failure_;
    }
    std::optional<Request> taken(std::move(oldest()));
    remove_oldest();
    return taken;
  }

  void remove_oldest() {
    all_.pop_front();
    if (empty()) end_failure();
  }

 private:
  // Finishes, with its refusal, each waiting plain write that a later write may have overtaken.
  // Repeating it would apply the writes out of order.
  void finish_overtaken() {
    bool is_overtaken = false;
    for (auto r = all_.rbegin(); r != all_.rend(); ++r) {
      if (r->kind == retry_kind::read) continue;
      if (is_overtaken && r->kind == retry_kind::plain_write && r->phase == retry_phase::waiting)
        r->phase = retry_phase::finished;
      is_overtaken |= r->is_finished() || r->may_be_applied;
    }
  }

  void end_failure() {
    failure_.reset();
    backoff_.reset();
  }

  bool has_in_flight() const {
    return std::ranges::find(all_, retry_phase::in_flight, &retry_state::phase) != all_.end();
  }
  uint64_t oldest_bundle() const {
    return std::ranges::find(all_, retry_kind::bundle, &retry_state::kind)->number_in_session;
  }

  retry_options options_;
  std::deque<Request> all_;
  uint64_t added_ = 0, bundles_ = 0;
  log_index seen_;  // the greatest log index since the last applied write
  // The code of the last failure. It is set until an attempt after the pause gets a final outcome.
  std::optional<raft_errc> failure_;
  bool is_probing_ = false;  // an attempt after the pause is in flight
  instant resume_;
  core::backoff backoff_;
};

}  // namespace troupe
