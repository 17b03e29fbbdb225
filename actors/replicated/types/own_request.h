// The commands and queries of a replicated actor that are for the library, and not for a handler.
// Each is a request and a payload; own_entries.h has the types of payloads and answers.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "actors/replicated/types/own_entries.h"
#include "proto/cluster_version.h"
#include "proto/frames.h"

namespace troupe {
namespace own_request {

// -- queries --

struct known_messages {};  // for a vector of type_hash
struct description {};     // for the program_types
struct last_decision {};   // for the last command `decision`
struct requirements {};    // for program_requirements
struct outputs {           // for an output_batch
  uint64_t after_id = 0;
};
struct pending_calls {};  // with a call_poll, for call_batches
struct waiting_calls {};  // for the call_backlog of each target
struct news {};           // with a client_report, for client_news

// -- commands with a types_envelope --

struct types {             // also a query; returns an envelope
  uint64_t described = 0;  // how many of the following messages have these types
};
struct calls {              // of another actor; returns an envelope with their results
  uint64_t made_since = 0;  // no call is older than this log time; 0: unknown
};
struct responses {};  // to this actor's calls

// -- other commands --

struct acknowledge {
  uint64_t delivered_id = 0;  // of the last output that was delivered
};
struct refused {};    // replaces a refused command or query; the payload is the reason
struct decision {};   // of the leader itself, with agreed_types
struct report {       // with a client_report; returns client_news
  uint64_t life = 0;  // of the actor, as the client knows it; 0: unknown
};
struct name_life {  // with identity_request::after_id
  uint64_t identity = 0;
};
struct fail_calls {};  // with a target's name; returns how many calls it has failed
struct pause_calls {   // returns as agenda::pause_calls
  uint64_t ms = 0;
};

// -- of a shard that logs outcomes (entities/README.md) --

struct members {};   // the first command of command_format::opening_for, with its `readers`
struct due_work {};  // the second one
struct outcomes {};  // of the leader itself, with an outcome_entry
// Queries for entity_failures.
struct failures {};
struct set_aside_calls {};
// These two return how many timers, responses and calls they have found.
struct retry_failures {};
struct drop_failure {
  uint64_t id = 0;
};

// A query with the name of a type and a key, for the entity as JSON.
struct entity {};
// entities/shard_requests.h has the payloads and answers of the following ones.
struct due_tasks {};     // a query with a task_poll, for a task_batch
struct task_results {};  // with task_reports; returns a task_receipt
struct tasks {};         // a query for a task_list
struct retry_tasks {};   // returns how many it has made due
struct fail_task {};     // with a task's id; returns how many it has found
struct changes {};       // a query with a change_query, for a change_page
struct summary {};       // a query for a shard_summary
struct export_page {};   // a query with an export_query, for an exported_page
struct check_import {};  // a query with lines of JSON, for an import_result
struct import_lines {};  // the same as a command
struct freeze {
  uint64_t is_on = 0;
};

// -- in place of a write --

struct idempotent {        // with an idempotent_request
  uint64_t window_ms = 0;  // for how long its key is remembered; the leader sets it
};

// Malformed, or of a later release. As a command it is skipped.
struct unknown {};

// The log stores the position in this list, so a new request goes just before `unknown`.
using any =
    std::variant<known_messages, outputs, acknowledge, description, types, refused, pending_calls,
                 calls, responses, news, report, decision, last_decision, requirements, name_life,
                 waiting_calls, fail_calls, pause_calls, members, due_work, outcomes, failures,
                 retry_failures, drop_failure, entity, idempotent, due_tasks, task_results, tasks,
                 retry_tasks, fail_task, changes, summary, export_page, check_import, import_lines,
                 freeze, set_aside_calls, unknown>;

}  // namespace own_request

struct own_entry {
  own_request::any request;
  std::string_view payload;
  // The leader approves a command by naming the version that a member needs for it. A member
  // without that version exits at the entry, since it would diverge if it skipped it.
  cluster_version approved_for = cluster_version::none;

  template <class Request>
  const Request* as() const {
    return std::get_if<Request>(&request);
  }
  template <class... Request>
  bool is() const {
    return (... || std::holds_alternative<Request>(request));
  }
  bool has_envelope() const {
    return is<own_request::types, own_request::calls, own_request::responses>();
  }
  // How many of the following messages its envelope describes.
  uint64_t described() const {
    const auto* types = as<own_request::types>();
    return types != nullptr ? types->described : 0;
  }
  // The command has no effect unless it is approved for this version.
  cluster_version needed_version() const;
  bool has_needed_approval() const;
};

// Returns nullopt if the entry is a message of the program.
std::optional<own_entry> own_entry_in(const message_entry& entry);
std::string bytes_of(const own_entry& entry);
// Encodes the entry as the only command or query of a request.
frames only(const own_entry& entry);

}  // namespace troupe
