// What one run of a workflow has stored. These fields are in logs, so they can only be appended to.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "../program/shard_program.h"

namespace troupe::entity_detail {

// The function names its types only while it runs, so each value says which it has.
struct journal_value {
  uint32_t schema = 0;  // a position in journal::schemas
  std::string bytes = {};

  friend auto inspect(auto& f, journal_value& v) { return TROUPE_FIELDS(f, v.schema, v.bytes); }
};

// A run numbers its events from 1: the start, responses, timers, messages and a cancellation. The
// numbers let each replay see them in the same order.
struct journal_step {
  // The last three end at once, and have no effect. A `limit` stands where the run had no room for
  // a step.
  enum class kind : uint8_t {
    call = 0,
    task = 1,
    sleep = 2,
    receive = 3,
    child = 4,
    value = 5,
    named_undo = 6,
    limit = 7,
  };

  std::string name;
  kind what = kind::call;
  uint64_t request_hash = 0;
  // Of a call or a child. A task has its id as the key, and a `receive` its message as the type.
  entity_id target = {};
  // The id of its call, task or timer. An undo step that has failed has that of the timer of its
  // next attempt, and 0 when that is due.
  uint64_t effect = 0;
  bool is_undo = false;
  uint64_t begun = 0, ended = 0;  // events; 0: it is open
  uint64_t timed_out = 0;         // a `receive` ends only when the function waits for it
  journal_value value = {};
  std::string error = {};
  bool has_answer_row = false;  // a journal_answer has the bytes of `value`
  bool is_detached = false;
  bool is_withdrawn = false;     // the child is told that the run no longer waits for it
  uint64_t failed_attempts = 0;  // of an undo step
  uint16_t http_status = 0;      // of its error, from cluster version 7 on
  bool awaits_start = false;     // a retry has opened it again
  bool is_given_up = false;      // the function has cancelled it

  bool has_timer() const { return what == kind::sleep || what == kind::receive; }
  // Whether it is a call, task or child that must end before its run does.
  bool is_owned() const {
    return (what == kind::call || what == kind::task || what == kind::child) && !is_detached;
  }
  friend auto inspect(auto& f, journal_step& s) {
    return TROUPE_FIELDS(f, s.name, s.what, s.request_hash, s.target, s.effect, s.is_undo, s.begun,
                         s.ended, s.timed_out, s.value, s.error, s.has_answer_row, s.is_detached,
                         s.is_withdrawn, s.failed_attempts, s.http_status, s.awaits_start,
                         s.is_given_up);
  }
};

struct journal_message {
  type_hash type = 0;
  uint64_t arrived = 0;  // its event
  journal_value value = {};

  friend auto inspect(auto& f, journal_message& m) {
    return TROUPE_FIELDS(f, m.type, m.arrived, m.value);
  }
};

// The state of a run has only the last steps, and a few small messages and waiters. The rest is in
// the rows below.
struct journal {
  journal_value store(const std::string& schema, std::string bytes);
  bool is_under_way() const { return phase == run_phase::open || phase == run_phase::stopped; }

  run_phase phase = run_phase::none;
  uint64_t last_event = 0;
  std::vector<journal_step> steps;  // in the order in which the function has begun them
  uint64_t version = 0;             // of its type when it began
  uint64_t cancelled = 0;           // an event; 0: never
  std::vector<std::string> schemas;
  std::vector<journal_message> inbox;  // that no step has taken
  std::set<entity_id> parents;         // the workflows that wait for its end
  uint64_t resume_timer = 0;
  std::string error;  // why it has failed or is stopped
  uint16_t http_status = 0;
  uint64_t row_bytes = 0;  // of its earlier steps and large answers, which are in rows
  std::map<type_hash, uint64_t> message_row_bytes;  // as run_inbox counts them, by their type
  uint64_t waiter_rows = 0;
  uint64_t undo_alarm = 0;  // the timer that lists a failing undo step in `ctl failures`
  uint64_t starter = 0;     // a hash of the run that has started this one; 0: none, or unknown
  // The rest is set only from cluster version 7 on. Replicas find the first two by their names
  // (run_index.h).
  uint64_t started_ms = 0, ended_ms = 0;  // since the Unix epoch
  uint64_t erase_timer = 0;
  std::optional<journal_value> progress;
  // These two are as in a resumption, for a run that has failed.
  uint64_t forgotten_steps = 0;
  bool cannot_resume = false;
  bool is_retrying = false;      // the next pass is to open the failed steps again
  bool renews_children = false;  // a retry has started the run anew

  // Programs do not compile these again for each workflow.
  friend caf::error inspect(codec::reader& f, journal& j);
  friend caf::error inspect(codec::writer& f, journal& j);
  friend caf::error inspect(codec::describer& f, journal& j);
};

// -- the rows of a run --

struct journal_page {
  using key = uint32_t;
  static constexpr std::string_view log_name = "troupe::steps";
  std::vector<journal_step> steps;

  friend caf::error inspect(codec::reader& f, journal_page& p);
  friend caf::error inspect(codec::writer& f, journal_page& p);
  friend caf::error inspect(codec::describer& f, journal_page& p);
};

struct journal_answer {
  using key = uint32_t;  // the position of its step
  static constexpr std::string_view log_name = "troupe::answer";
  std::string bytes;

  friend auto inspect(auto& f, journal_answer& a) { return TROUPE_FIELDS(f, a.bytes); }
};

// Anything else for which the state has no room. A restart keeps these rows.
struct journal_item {
  enum class kind : uint8_t { input = 0, restart_input = 1, result = 2, message = 3, waiter = 4 };
  // A message has its type and its event, and a waiter its type and its key.
  using key = std::tuple<kind, type_hash, uint64_t, std::string>;
  static constexpr std::string_view log_name = "troupe::item";
  journal_value value = {};

  friend auto inspect(auto& f, journal_item& i) { return TROUPE_FIELDS(f, i.value); }
};

}  // namespace troupe::entity_detail
