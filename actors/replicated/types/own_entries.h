// The commands and queries of a replicated actor that are for the library (README.md).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "../../../proto/frames.h"
#include "entries.h"

namespace troupe {

// Entries of messages, or their results, each with its id (agenda.h).
using numbered_entries = std::vector<std::pair<uint64_t, std::string>>;

// The beginning of the body of each entry for the library. Release 0.3.0 knows the first three
// kinds, and skips commands of other kinds.
struct own_request {
  enum class kind : uint8_t {
    known_messages = 0,  // a query, for a vector of type_hash
    outputs_after = 1,   // a query, for an output_batch
    acknowledge = 2,     // a command: the outputs up to `id` were delivered
    description = 3,     // a query, for the program_types
    // A command or query with an envelope for the next `id` messages. Its result is an envelope
    // too.
    types = 4,
    refused = 5,        // a command that replaces one that the leader refused; has the reason
    pending_calls = 6,  // a query, with a call_poll, for call_batches
    // A command: an envelope of another actor's calls, none of which is older than the log time
    // `id` (0: unknown). Returns an envelope.
    calls = 7,
    responses = 8,    // a command: an envelope with the responses to this actor's calls
    client_news = 9,  // a query, with a client_report, for client_news
    // A command, with a client_report, that also returns client_news. `id` is the actor's life that
    // the report is about (0: unknown).
    client_report = 10,
    // The following kinds are new in release 0.5.0.
    decision = 11,       // a command of the leader itself, with agreed_types
    last_decision = 12,  // a query, for that command
    requirements = 13,   // a query, for program_requirements
    name_life = 14,      // a command, with identity_request::after_id; `id` is the identity
    waiting_calls = 15,  // a query, for the call_backlog of each target
    fail_calls = 16,     // a command, with a target's name; returns how many calls it has failed
    pause_calls = 17,    // a command, for `id` milliseconds; returns as agenda::pause_calls
  };
  kind what = kind::known_messages;
  uint64_t id = 0;

  bool has_envelope() const {
    return what == kind::types || what == kind::calls || what == kind::responses;
  }
  // How many of the following messages an envelope describes.
  uint64_t described() const { return what == kind::types ? id : 0; }
  friend auto inspect(auto& f, own_request& r) { return f(r.what, r.id); }
};

// Says who has written messages, and with which types.
struct types_envelope {
  uint64_t source = 0;     // a front's session, a caller's identity, or an answering life
  std::string types = {};  // encoded used_types (program_types.h)
  std::vector<uint64_t> senders = {};  // of the next messages, as client::number
  numbered_entries messages = {};      // of calls and responses
  std::string target = {};             // the call target that has given the responses
  uint32_t client_timeout_ms = 0;      // of the senders
  bool spreads_ids = false;            // see agenda::spread_ids

  friend auto inspect(auto& f, types_envelope& e) {
    return f(e.source, e.types, e.senders, e.messages, e.target, e.client_timeout_ms,
             e.spreads_ids);
  }
};

struct own_entry {
  own_request request;
  std::string_view payload;
  // The leader approves an entry by giving it another id, if no member that it knows of would exit
  // at that. Only an approved entry changes the state.
  own_entry_id id = own_entry_id::any;

  bool is_approved() const { return id != own_entry_id::any; }
};
// Returns nullopt if the entry is a message of the program.
std::optional<own_entry> own_entry_in(const message_entry& entry);
std::string bytes_of(const own_entry& entry);
// Encodes the entry as the only command or query of a request.
frames only(const own_entry& entry);

// The calls that wait for one target, for operators.
struct call_backlog {
  uint64_t calls = 0, bytes = 0;
  uint64_t waited_ms = 0;  // since the target last had none; 0: unknown

  friend auto inspect(auto& f, call_backlog& b) { return f(b.calls, b.bytes, b.waited_ms); }
};
using call_backlogs = std::map<std::string, call_backlog>;

// Decodes the value of a result. Returns nullopt for an error, and for the answer of release 0.3.0
// to a request that it does not know.
template <class T>
std::optional<T> value_in_result(std::string_view result) {
  return result.starts_with(value_follows) ? codec::decode<T>(result.substr(1)) : std::nullopt;
}

}  // namespace troupe
