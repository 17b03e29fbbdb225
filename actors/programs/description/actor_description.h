// A program's structs without their C++ types: what the templates give to the rest of the library.
#pragma once

#include <any>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <absl/status/status.h>

#include "../../machine.h"
#include "client.h"
#include "program_types.h"
#include "request_kind.h"

namespace troupe {

class agenda;
class erased_state;

// Makes the message for the receiver of outputs, which is empty if the entry cannot be read.
using output_decoder = caf::message (*)(const std::string& group, uint64_t life, uint64_t id,
                                        const message_entry& entry);

struct actor_description {
  std::vector<request_kind> kinds;
  // Log names. `messages` has those that clients send; `all_names` also those of timers, outputs
  // etc.
  std::vector<std::string> messages, all_names;
  output_decoder decode_output = nullptr;                   // null if the struct has no outputs
  std::unique_ptr<erased_state> (*make_state)() = nullptr;  // null if the log has outcomes

  program_types types = {};
  // For each message that has a handler: whether this program can decode a given body.
  std::map<type_hash, bool (*)(std::string_view body)> is_readable = {};
  // Describes a type, or with the id `own_message` the state, by another new value. The schema
  // differs from that in `types` if an initial value is computed.
  std::map<type_hash, const codec::description& (*)()> describe_again = {};
  std::set<type_hash> outputs = {}, notices = {};
  size_t outputs_in_flight = 1;
  bool outputs_have_life = false;

  struct call {
    struct failure {
      std::string_view error;
      bool is_result_lost = false;
    };

    std::string result;  // the schema of the result that the caller expects
    type_hash response = 0;
    // These make the entry for the handler of the response. They return nullopt if the request or
    // that entry cannot be read.
    std::optional<std::string> (*make_response)(uint64_t id, std::string_view request,
                                                std::string_view result) = nullptr;
    std::optional<std::string> (*make_failure)(uint64_t id, std::string_view request,
                                               failure how) = nullptr;
  };
  std::map<type_hash, call> calls = {};
  // For each type of response: makes the entry of the same response with a lost result.
  std::map<type_hash, std::optional<std::string> (*)(std::string_view body)> lose_result = {};
  std::set<type_hash> unhandled_responses = {};  // in a log of outcomes: these have no handler

  // Makes the message for a client, which is empty if the entry cannot be read. The pointer is null
  // if the struct declares no `notices`.
  caf::message (*decode_notice)(const message_entry& entry) = nullptr;
  duration client_timeout = {};

  // Further timers that are due wait for the next batch of the log, so that they stall no request.
  size_t max_timers_per_batch = SIZE_MAX;
  // It declares timers, tasks, outputs or calls to other actors, which a restore holds.
  bool has_background_work = false;
  // Only the leader runs the handlers, as in command_format. The groups of such a program call only
  // each other, and may respond to a call later.
  bool logs_outcomes = false;
  // Whether a call of this type is such a response.
  bool is_late_response(type_hash id) const { return logs_outcomes && lose_result.contains(id); }
  // The keyed types whose values are structs of the library, which may change their initial values.
  std::set<std::string> keyed_types_of_library = {};
  // Stands between "FIELD has another initial value than before" and what to declare.
  const char* why_initial_values_stay =
      ", and a replay of the log begins with it. Keep the value, and set the new one in `migrate`. "
      "If no result depends on it, ";

  struct public_message {
    type_hash id = 0;
    machine_version since;
    const codec::schema *message = nullptr, *result = nullptr;  // with their C++ names
    // Of a workflow's start and of its result: the read, without fields, that gives this result.
    type_hash awaits = 0;
    const char* doc_of_type = "";  // of the struct that handles it
  };
  std::vector<public_message> public_messages = {};
  std::chrono::milliseconds idempotency_window = {};
  std::any extension = {};    // what the layer that has made this description adds to it
  absl::Status mistake = {};  // the first in any of its types; the program must not start with it
};

// What a handler's `effects` are made of.
struct write_context {
  agenda* asked = nullptr;
  machine_version version;
  client sender = {};
};

// The program's struct, behind an interface of bytes.
class erased_state {
 public:
  virtual ~erased_state() = default;

  virtual const actor_description& description() const = 0;
  // `write` and `read` append the handler's result to `result`. They return false for an entry that
  // no handler can read.
  virtual bool write(const message_entry& entry, write_context in, std::string& result) = 0;
  virtual bool read(const message_entry& entry, std::string& result) const = 0;
  virtual version_range versions() const = 0;
  virtual void migrate(machine_version to) = 0;
  virtual void set_group(const std::string& /*name*/) {}
  // What is wrong in the state, for operators; empty if nothing is.
  virtual std::string problem() const { return {}; }

  // -- snapshots through the struct's `inspect` --
  virtual void save(codec::image& into) const = 0;
  // Decodes a state, which replaces the current one only if `keeps` is true. The returned reader
  // tells whether decoding failed. Returns nullopt if the struct has no `inspect`.
  virtual std::optional<codec::reader> load(std::string_view bytes, bool keeps) = 0;

  // -- snapshots and digests through the struct's own functions --
  virtual bool streams() const = 0;
  virtual std::unique_ptr<snapshot_source> begin_snapshot() = 0;
  virtual absl::Status restore(snapshot_source& from) = 0;
  // Returns nullopt if the struct has no `begin_digest` of its own.
  virtual std::optional<std::unique_ptr<digest_source>> begin_digest() = 0;
};

}  // namespace troupe
