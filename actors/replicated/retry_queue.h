// The requests of one client on their way to the leader, oldest first. It decides which one is sent
// next, and whether an outcome is final or another attempt follows after a pause. The front actor,
// the Redis gateway and ctl use it.
//
// A refusal that no new leader is sure to end is reported at once; `read_only` is one. But a write
// that an earlier attempt may have applied is never reported as refused: it is repeated until its
// outcome is known or its deadline has passed.
//
// It has no actor, clock or I/O, and no bound on what it holds.
#pragma once

#include <algorithm>
#include <deque>
#include <optional>
#include <string>
#include <utility>

#include "actors/core/backoff.h"
#include "actors/messages/messages.h"
#include "actors/replicated/run.h"
#include "actors/replicated/session_table.h"

namespace troupe {

enum class retry_kind : uint8_t {
  read,
  run,               // of the queue's session (run.h): applied once, and after the runs before it
  idempotent_write,  // the machine itself ignores a repetition
  plain_write,       // repeated only if neither it nor a later write can have taken effect
  once,              // any outcome is final
};

enum class retry_phase : uint8_t { waiting, in_flight, finished };

// What the queue knows of a request. A client derives from it to add the content.
struct retry_state {
  bool is_finished() const { return phase == retry_phase::finished; }
  bool may_take_effect() const {
    return kind != retry_kind::read && (may_be_applied || phase == retry_phase::in_flight);
  }

  uint64_t number = 0;  // in its queue, from 1
  retry_kind kind = retry_kind::read;
  retry_phase phase = retry_phase::waiting;  // a client sets `waiting` to have it sent again
  raft_errc code = raft_errc::none;          // of the newest attempt; when finished, the answer
  bool may_be_applied = false;               // an attempt of this write had an unknown outcome
  instant deadline;
  log_index index;  // with `none`: that of the outcome, or of a run's header
  // -- of a run, as in run_header --
  uint64_t run = 0;
  uint32_t count = 0;
  std::optional<log_index> since;
};

struct retry_terms {
  uint64_t session = 0;  // a random number, if there are runs
  duration longest_pause{};
  bool has_other_servers = false;  // so `storage_failed` is not final
  // After a failure the queue waits until nothing is in flight, and tries its oldest request alone
  // until that is answered. Reads behind it are sent again, since they must see it. A queue needs
  // this if it has plain writes, or both reads and writes.
  bool tries_oldest_alone = false;
};

template <class Request = retry_state>
class retry_queue {
 public:
  explicit retry_queue(const retry_terms& terms)
      : terms_(terms), backoff_(std::chrono::milliseconds(2), terms.longest_pause) {}

  Request& add(retry_kind kind, instant deadline) {
    auto& r = all_.emplace_back();
    r.number = ++added_;
    r.kind = kind;
    r.deadline = deadline;
    if (kind == retry_kind::run) r.run = ++runs_;
    return r;
  }

  bool empty() const { return all_.empty(); }
  size_t size() const { return all_.size(); }
  Request& oldest() { return all_.front(); }
  const Request& oldest() const { return all_.front(); }
  Request& newest() { return all_.back(); }
  // Null when it has been removed.
  Request* find(uint64_t number) {
    return empty() || number < oldest().number ? nullptr : &all_[number - oldest().number];
  }

  // -- attempts --

  // The request that is to be sent now, if any.
  Request* next(instant now) {
    const auto r = std::ranges::find(all_, retry_phase::waiting, &retry_state::phase);
    if (r == all_.end()) return nullptr;
    if (failure_ && now < resume_) return nullptr;
    if (failure_ && terms_.tries_oldest_alone && (r != all_.begin() || has_in_flight()))
      return nullptr;
    // The session keeps the results of so many runs only.
    if (r->run != 0 && r->run - oldest_run() >= session_table::max_runs) return nullptr;
    return &*r;
  }

  void begin_attempt(Request& r) {
    is_probing_ = failure_.has_value();
    if (is_probing_ && terms_.tries_oldest_alone)
      for (auto& any : all_)
        if (any.kind == retry_kind::read) any.phase = retry_phase::waiting;
    r.phase = retry_phase::in_flight;
  }

  // The entry that stands before the `count` commands of an attempt of a run.
  std::string header_for(Request& r, uint32_t count) {
    r.count = count;
    if (!r.since) r.since = seen_;
    return header_entry({terms_.session, r.run, oldest_run(), r.since->value, count});
  }

  // An attempt without an answer counts as `outcome_unknown`. Returns the part of `o.results` that
  // belongs to the request's own commands or queries.
  frames_view on_outcome(Request& r, const outcome& o, instant now) {
    note_index(o.index);
    frames_view results = o.results;
    r.code = o.code;
    r.index = o.index;
    const bool is_final = o.code != raft_errc::none   ? take_error(r)
                          : r.kind == retry_kind::run ? take_verdict(r, results)
                                                      : true;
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

  // The log has reached this index. The later it is, the less likely a new run counts as expired.
  void note_index(log_index index) { seen_ = std::max(seen_, index); }

  bool is_retrying() const { return failure_.has_value(); }
  // When `next` may have another request, though no outcome has come.
  std::optional<instant> paused_until() const {
    if (!failure_ || (terms_.tries_oldest_alone && has_in_flight())) return std::nullopt;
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
  // These two return whether the request is finished.
  bool take_error(Request& r) const {
    const bool is_uncertain = r.code == raft_errc::outcome_unknown || r.code == raft_errc::dropped;
    r.may_be_applied |= is_uncertain && r.kind != retry_kind::read;
    if (r.kind == retry_kind::once) return true;
    if (r.may_be_applied) return r.kind == retry_kind::plain_write;
    return r.code == raft_errc::read_only || r.code == raft_errc::too_large ||
           r.code == raft_errc::invalid ||
           (r.code == raft_errc::storage_failed && !terms_.has_other_servers);
  }

  static bool take_verdict(Request& r, frames_view& results) {
    // Without a verdict, the machine is no deduplicator.
    const auto verdict = results.empty()
                             ? std::nullopt
                             : codec::decode<run_verdict>(*take_front(results, 1).begin());
    const auto status = verdict ? verdict->status : run_status::results_lost;
    const bool may_open_anew = status == run_status::expired && !r.may_be_applied;
    if (may_open_anew) r.since = r.index;
    if (may_open_anew || status == run_status::out_of_order) {
      r.code = raft_errc::busy;
      return false;
    }
    if (status == run_status::applied && results.size() == r.count)
      r.index = log_index(verdict->index);
    else
      r.code = raft_errc::outcome_unknown;
    return true;
  }

  // A plain write that a later write may have overtaken keeps its refusal.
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
  uint64_t oldest_run() const {
    return std::ranges::find(all_, retry_kind::run, &retry_state::kind)->run;
  }

  retry_terms terms_;
  std::deque<Request> all_;
  uint64_t added_ = 0, runs_ = 0;
  log_index seen_;  // the greatest of any outcome
  // From a failure until an attempt after the pause is answered: the failure's code.
  std::optional<raft_errc> failure_;
  bool is_probing_ = false;  // that attempt is in flight
  instant resume_;
  core::backoff backoff_;
};

}  // namespace troupe
