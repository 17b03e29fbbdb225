// What the log of a shard holds: the steps that its leader has decided. A replica only carries them
// out. The fields are in logs, and never change.
#pragma once

#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "../../programs/effects/job_table.h"
#include "../../programs/effects/timer_delay.h"
#include "../../programs/idempotency_table.h"
#include "shard_messages.h"

namespace troupe::entity_detail {

// Where an effect waits: 0 is the queue of timers and jobs, and n + 1 that of the calls to shard n.
using queue_id = uint32_t;
inline constexpr queue_id timer_queue = 0;

// A timer, a call, or a job: a task, or a call that is set aside.
struct entity_effect {
  queue_id queue = timer_queue;
  std::string entry;
  uint64_t due = 0;         // the log time at which a timer fires, or job_table::stored_due
  std::string schema = {};  // of a retired type; all others are logged in the agreed types
  // The id that the entity has got for it in another cluster; of a call that is set aside, the id
  // that its sender has got.
  std::optional<uint64_t> imported_id = {};

  bool is_call() const { return queue != timer_queue; }
  bool is_job() const { return due == job_table::stored_due; }
  bool is_timer() const { return !is_call() && !is_job(); }
  friend auto inspect(auto& f, entity_effect& e) {
    return f(e.queue, e.entry, e.due, e.schema, e.imported_id);
  }
};

// Of an error that is kept for operators.
inline constexpr size_t max_error_bytes = 500;

// The end of an event, which is a timer or a response. An event has nobody to get an error, so one
// that fails becomes a timer of the agenda again.
struct event_end {
  bool is_timer = false;
  uint64_t id = 0;                          // that the entity got for the timer or call
  uint64_t fired = 0;                       // the agenda's timer that has brought the event, if any
  std::optional<entity_effect> retry = {};  // without an entry, it has that of `fired`
  std::string error = {};                   // why an operator must look at that retry, if so

  friend auto inspect(auto& f, event_end& e) {
    return f(e.is_timer, e.id, e.fired, e.retry, e.error);
  }
};

struct state_change {
  // state_patch.h makes and applies the last two.
  enum class kind : uint8_t { none = 0, erased = 1, whole = 2, spliced = 3, compressed = 4 };

  kind how = kind::none;
  std::string bytes = {};

  friend auto inspect(auto& f, state_change& c) { return f(c.how, c.bytes); }
};

// What one run of a handler has done to its entity.
struct entity_outcome {
  entity_id entity;
  state_change state = {};
  std::vector<entity_effect> effects = {};  // they get the agenda's next ids, in this order
  std::vector<uint64_t> cancelled = {};
  std::optional<event_end> event = {};

  bool erases() const { return state.how == state_change::kind::erased; }
  bool handles_response() const { return event && !event->is_timer && !event->retry; }
  friend auto inspect(auto& f, entity_outcome& o) {
    return f(o.entity, o.state, o.effects, o.cancelled, o.event);
  }
};

// The results of another shard's calls, which it may ask for again.
struct handled_calls {
  uint64_t caller = 0, oldest = 0;  // as in caller_table::begin_batch
  std::string result_types = {};    // encoded used_types
  std::vector<std::tuple<uint64_t, type_hash, std::string>> results = {};

  friend auto inspect(auto& f, handled_calls& c) {
    return f(c.caller, c.oldest, c.result_types, c.results);
  }
};

// This shard's calls to a target have had their responses, up to an id.
struct finished_calls {
  std::string target;
  uint64_t up_to = 0;
  bool are_abandoned = false;  // by an operator; only in logs of releases up to 0.7.0

  friend auto inspect(auto& f, finished_calls& c) { return f(c.target, c.up_to, c.are_abandoned); }
};

struct migration_step {
  type_hash type = 0;
  std::optional<std::string> next_key;  // none: the pass over all keys is complete

  friend auto inspect(auto& f, migration_step& m) { return f(m.type, m.next_key); }
};

struct task_progress {
  // Two times that never come. The first waits for an operator, and the second for its response.
  static constexpr uint64_t parked = timer_delay::longest_ms, cancelled = parked + 1;
  // The `error` of a workflow's task that is cancelled as soon as its attempt has ended.
  static constexpr char stopping[] = "it is cancelled, and its attempt is told to stop";

  bool is_stopping() const { return error == stopping; }

  uint64_t failed_attempts = 0;
  uint64_t due = 0;        // the log time of its next attempt
  std::string error = {};  // of the last one
  friend auto inspect(auto& f, task_progress& p) { return f(p.failed_attempts, p.due, p.error); }
};

struct task_step {
  uint64_t agenda_id = 0;
  std::optional<task_progress> next = {};  // none: it has had its response
  friend auto inspect(auto& f, task_step& s) { return f(s.agenda_id, s.next); }
};

// Each leadership has one courier, which numbers its attempts from 1.
struct attempt_id {
  // For those that the leader begins itself, by the courier's attempt_offer.
  static attempt_id by_offer_of(uint64_t courier) { return {courier, 0}; }

  uint64_t courier = 0, number = 0;

  bool operator==(const attempt_id&) const = default;
  friend auto inspect(auto& f, attempt_id& a) { return f(a.courier, a.number); }
};

// What a shard knows of the attempts of a task since the last one that has failed.
struct attempt_record {
  enum class phase : uint8_t {
    ended = 0,
    running = 1,
    lingering = 2,  // its courier no longer leads, and it is lost once the task is due
    crashed = 3,
  };
  // An attempt that is lost adds one doubt, and one that runs during a crash two. A suspect that
  // crashes beside others gets only one, so no task is parked before it has run alone.
  static constexpr uint64_t suspect_from = 2, alone_from = 3, parked_from = 4;

  attempt_id newest = {};
  phase state = phase::ended;
  bool has_run = false;  // an attempt that has ended may have reached the worker
  uint64_t doubts = 0, doubted_at = 0;

  bool is_open() const { return state == phase::running || state == phase::lingering; }
  bool is_suspect() const { return doubts >= suspect_from; }
  // Whether it says no more than the absence of a record.
  bool is_empty() const { return state == phase::ended && !has_run && doubts == 0; }
  friend auto inspect(auto& f, attempt_record& r) {
    return f(r.newest, r.state, r.has_run, r.doubts, r.doubted_at);
  }
};

// This step and the next two need cluster version 6.
struct attempt_step {
  uint64_t agenda_id = 0;
  attempt_record record = {};
  friend auto inspect(auto& f, attempt_step& s) { return f(s.agenda_id, s.record); }
};

// The target has set this call aside, or its late response has come. Each such call gets both
// steps, in either order.
struct late_response_step {
  entity_id caller;
  uint64_t id = 0;
  friend auto inspect(auto& f, late_response_step& s) { return f(s.caller, s.id); }
};

// This imported task belongs to an earlier entity of its key.
struct earlier_task_step {
  entity_id owner;
  uint64_t id = 0;
  friend auto inspect(auto& f, earlier_task_step& s) { return f(s.owner, s.id); }
};

struct next_attempt {
  uint64_t due = 0;        // a log time
  std::string error = {};  // of the last attempt; empty if it only waits for an earlier call
  friend auto inspect(auto& f, next_attempt& a) { return f(a.due, a.error); }
};

// Needs cluster version 6, as does the effect that sets a call aside.
struct set_aside_step {
  uint64_t agenda_id = 0;
  std::optional<next_attempt> next = {};  // none: its response is on its way
  friend auto inspect(auto& f, set_aside_step& s) { return f(s.agenda_id, s.next); }
};

// Imported states may hold the ids up to this one, so no new effect gets them.
struct skipped_ids {
  uint64_t up_to = 0;
  friend auto inspect(auto& f, skipped_ids& s) { return f(s.up_to); }
};

struct freeze_step {
  bool is_on = false;
  friend auto inspect(auto& f, freeze_step& s) { return f(s.is_on); }
};

// This step and the next need cluster version 6. It changes one record of row_tables.h.
struct row_step {
  entity_id record;
  state_change state = {};
  friend auto inspect(auto& f, row_step& s) { return f(s.record, s.state); }
};

// Frees the rows in this range of keys, which no entity has any more.
struct purge_step {
  type_hash type = 0;
  std::string from, before;
  friend auto inspect(auto& f, purge_step& s) { return f(s.type, s.from, s.before); }
};

// Needs cluster version 7. As served_clock::open_window.
struct window_step {
  uint64_t ms = 0;
  friend auto inspect(auto& f, window_step& s) { return f(s.ms); }
};

// The payload of shard_request::outcomes, which replaces one command.
struct outcome_entry {
  using step =
      std::variant<entity_outcome, handled_calls, finished_calls, migration_step, task_step,
                   skipped_ids, freeze_step, set_aside_step, attempt_step, late_response_step,
                   earlier_task_step, row_step, purge_step, window_step>;

  // An entry is valid only after those that were evaluated with it and before it. The numbers show
  // whether one of them was left out, as when its session has just been evicted.
  uint64_t number = 0;
  bool begins_evaluation = false;
  std::string result;
  std::vector<step> steps;
  std::optional<idempotency_table::record> key = {};  // under which the result is kept

  friend auto inspect(auto& f, outcome_entry& e) {
    return f(e.number, e.begins_evaluation, e.result, e.steps, e.key);
  }
};

}  // namespace troupe::entity_detail
