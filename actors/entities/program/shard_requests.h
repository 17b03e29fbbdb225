// The commands and queries for the library that only a shard knows, with their payloads and
// answers.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/entities/program/run_listing.h"
#include "actors/programs/description/own_request.h"

namespace troupe::entity_detail {

// The log has these numbers, which own_request::numbers leaves out. 18 and 19 are not used any
// more.
enum class shard_request : uint8_t {
  // -- of the leader itself --
  outcomes = 20,  // with an outcome_entry

  // -- commands --
  retry_failures = 22,  // returns how many timers, responses and calls it has found
  drop_failure = 23,    // the same for the one whose id is the request's field
  task_results = 27,    // with task_reports; returns a task_receipt
  retry_tasks = 29,     // returns how many it has made due
  fail_task = 30,       // with a task's id; returns how many it has found
  import_lines = 35,    // with lines of JSON; returns an import_result
  freeze = 36,          // thaws if the request's field is 0
  task_attempts = 38,   // with attempt_changes; returns an attempt_receipt
  refuse_calls = 41,    // with calls_to_refuse; returns refused_calls
  abandon_run = 42,     // with the name of a workflow and a key; returns 1
  change_many = 45,     // with a bulk_change; returns a bulk_result

  // -- queries --
  entity = 24,           // with the name of a type and a key, for the entity as JSON
  due_tasks = 26,        // with a wanted_tasks, for a task_batch
  tasks = 28,            // for a task_list
  changes = 31,          // with a change_query, for a change_page
  summary = 32,          // for a shard_summary
  export_page = 33,      // with an export_query, for an exported_page
  check_import = 34,     // as import_lines
  set_aside_calls = 37,  // for entity_failures
  changed_topics = 39,   // as changed_topics_query
  review_runs = 40,      // for the refusals and the warnings of a release_review
  runs = 43,             // with the name of a workflow and a list_runs, for a run_page
  keys = 44,             // with the name of a type and a list_entities, for entity_keys
};

// For own_entry::request.
inline own_request::other for_shard(shard_request what, uint64_t field = 0) {
  return {static_cast<uint64_t>(what), field};
}
// The result may be a number without a name, of a later release.
inline std::optional<shard_request> shard_request_in(const own_entry& entry) {
  const auto* other = entry.as<own_request::other>();
  if (other == nullptr || other->number > UINT8_MAX) return std::nullopt;
  return static_cast<shard_request>(other->number);
}
inline bool is_shard_command(const own_entry& entry) {
  using enum shard_request;
  const auto what = shard_request_in(entry);
  return what == outcomes || what == retry_failures || what == drop_failure ||
         what == task_results || what == retry_tasks || what == fail_task || what == import_lines ||
         what == freeze || what == task_attempts || what == refuse_calls || what == abandon_run ||
         what == change_many;
}
// A malformed payload asks for nothing.
template <class T>
T payload_of(const own_entry& entry) {
  return codec::decode<T>(entry.payload).value_or(T());
}

// -- an operator's changes --

struct bulk_change {
  // An entity that is no run can only be erased.
  enum class action : uint8_t { cancel = 0, retry = 1, erase = 2 };

  std::string type;
  action what = action::cancel;
  std::optional<run_phase> phase = {};  // a run that has left it is skipped
  std::vector<std::string> keys = {};
  friend auto inspect(auto& f, bulk_change& c) { return f(c.type, c.what, c.phase, c.keys); }
};

struct bulk_result {
  uint64_t taken = 0;      // keys; the rest must be sent again
  uint64_t changed = 0;    // among them
  std::string error = {};  // of the first that was skipped
  friend auto inspect(auto& f, bulk_result& r) { return f(r.taken, r.changed, r.error); }
};

// -- calls --

// The oldest calls that wait at another shard, as in call_batches::batch.
struct calls_to_refuse {
  static calls_to_refuse of(const auto& batch) {
    calls_to_refuse made{batch.caller};
    for (const auto& [id, entry] : batch.calls) made.calls.emplace_back(id, type_of_entry(entry));
    return made;
  }

  uint64_t caller = 0;
  std::vector<std::pair<uint64_t, type_hash>> calls = {};  // the id and the type of each
  friend auto inspect(auto& f, calls_to_refuse& c) { return f(c.caller, c.calls); }
};

struct refused_calls {
  uint64_t settled = 0;  // so many of the first calls have their result now
  uint64_t refused = 0;  // the others among them had it before
  friend auto inspect(auto& f, refused_calls& r) { return f(r.settled, r.refused); }
};

// -- tasks --

// In this struct and the next, types are those of the wrappers. A courier offers its leader to
// begin the first attempts of those tasks that are among the `max_running` oldest due ones of their
// type.
struct attempt_offer {
  uint64_t courier = 0;  // as in attempt_id
  std::map<type_hash, uint64_t> max_running = {};
  friend auto inspect(auto& f, attempt_offer& o) { return f(o.courier, o.max_running); }
};

struct wanted_tasks {
  std::map<type_hash, uint64_t> wanted;  // at most so many of each type
  std::set<uint64_t> running = {};       // by their ids in the agenda
  std::set<type_hash> failing = {};      // of which the courier wants to know whether any is due
  std::set<uint64_t> stopping = {};      // stopping tasks that the courier has seen to
  attempt_offer offer = {};
  uint64_t last_begun = 0;  // the newest task that the courier has got with its first attempt
  friend auto inspect(auto& f, wanted_tasks& p) {
    return f(p.wanted, p.running, p.failing, p.stopping, p.offer, p.last_begun);
  }
};

// For operators: the timers and responses of a shard whose handlers keep failing, or the calls that
// it has set aside.
struct entity_failures {
  static constexpr size_t max_listed = 1000;
  struct failure {
    uint64_t id = 0;
    std::string type, key, error;
    bool is_timer = false;

    friend auto inspect(auto& f, failure& x) { return f(x.id, x.type, x.key, x.error, x.is_timer); }
  };

  uint64_t count = 0;
  std::vector<failure> oldest = {};

  friend auto inspect(auto& f, entity_failures& x) { return f(x.count, x.oldest); }
};

struct due_task {
  uint64_t agenda_id = 0, failed_attempts = 0;
  std::string entry;
  uint64_t doubts = 0;  // as in attempt_record
  friend auto inspect(auto& f, due_task& t) {
    return f(t.agenda_id, t.failed_attempts, t.entry, t.doubts);
  }
};

struct task_batch {
  std::vector<due_task> due = {};
  std::set<type_hash> idle = {};     // those of wanted_tasks::failing of which none is due
  std::set<uint64_t> gone = {};      // those of wanted_tasks::running that need no attempt any more
  std::set<uint64_t> stopping = {};  // further ones of those, whose attempt is to stop
  std::vector<due_task> begun = {};  // by the attempt_offer, in the order of their ids
  // Stopping tasks whose attempt the courier lacks. A claim finds out whether it is lost.
  std::vector<due_task> orphans = {};
  friend auto inspect(auto& f, task_batch& b) {
    return f(b.due, b.idle, b.gone, b.stopping, b.begun, b.orphans);
  }
};

// How one attempt has ended.
struct task_report {
  uint64_t agenda_id = 0, failed_attempts = 0;  // as in due_task
  std::string result;  // a value or an error; empty for a value that is too large
  uint64_t backoff_ms = 0;
  bool is_last = false;
  friend auto inspect(auto& f, task_report& r) {
    return f(r.agenda_id, r.failed_attempts, r.result, r.backoff_ms, r.is_last);
  }
};

struct task_reports {
  std::vector<task_report> all;
  std::string result_types = {};  // encoded used_types
  friend auto inspect(auto& f, task_reports& r) { return f(r.all, r.result_types); }
};

struct task_receipt {
  std::set<uint64_t> taken;   // ids in the agenda; the other reports must be sent again
  std::string obstacle = {};  // why a response cannot be logged yet, as during a rollout
  friend auto inspect(auto& f, task_receipt& r) { return f(r.taken, r.obstacle); }
};

struct task_list {
  static constexpr size_t max_listed = 100;
  struct task {
    std::string id, name, key, error;
    uint64_t failed_attempts = 0;
    friend auto inspect(auto& f, task& t) {
      return f(t.id, t.name, t.key, t.error, t.failed_attempts);
    }
  };

  uint64_t count = 0;
  std::vector<task> oldest = {};
  friend auto inspect(auto& f, task_list& l) { return f(l.count, l.oldest); }
};

// -- the feed --

// How far a reader is in one shard. Programs store it in their cursors.
struct feed_position {
  uint64_t founding = 0;
  uint64_t after = 0;     // the number of the last change that it has got
  uint64_t began_at = 0;  // the last change before it began; it needs no erasure up to there
  friend auto inspect(auto& f, feed_position& p) { return f(p.founding, p.after, p.began_at); }
};

struct change_query {
  type_hash type = 0;
  std::optional<feed_position> from;  // none: the beginning
  friend auto inspect(auto& f, change_query& q) { return f(q.type, q.from); }
};

struct change_page {
  std::optional<feed_position> next;  // none: the reader must begin again
  std::vector<std::pair<std::string, std::optional<std::string>>> states = {};  // with their keys
  std::string schema = {};
  bool has_more = false;
  friend auto inspect(auto& f, change_page& p) { return f(p.next, p.states, p.schema, p.has_more); }
};

// -- export and import --

inline constexpr size_t max_entity_line_bytes = 16 << 20;

struct shard_summary {
  std::map<std::string, uint64_t> counts;  // of entities and rows, by the names of their types
  uint64_t changes = 0;                    // grows with each changed state and each new effect
  uint64_t calls = 0, responses = 0;       // that are pending; no export has them
  bool is_frozen = false;
  friend auto inspect(auto& f, shard_summary& s) {
    return f(s.counts, s.changes, s.calls, s.responses, s.is_frozen);
  }
};

struct export_query {
  std::string type, after;
  bool has_only_keys = false;
  friend auto inspect(auto& f, export_query& q) { return f(q.type, q.after, q.has_only_keys); }
};

struct exported_page {
  std::string lines, last_key;  // no lines: the end. The key is the next query's `after`
  friend auto inspect(auto& f, exported_page& p) { return f(p.lines, p.last_key); }
};

struct import_result {
  uint64_t taken = 0;                    // lines; the rest must be sent again
  uint64_t existing = 0;                 // entities among them that were there
  std::vector<uint64_t> differing = {};  // the positions of those that are unlike their lines
  std::string error = {};                // of the next line
  friend auto inspect(auto& f, import_result& r) {
    return f(r.taken, r.existing, r.differing, r.error);
  }
};

}  // namespace troupe::entity_detail
