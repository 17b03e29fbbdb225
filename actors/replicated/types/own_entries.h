// The commands and queries of a replicated actor that are for the library (README.md).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "../../../proto/frames.h"
#include "entries.h"

namespace troupe {

// Each with its id (agenda.h): entries of messages, or their results.
using numbered_entries = std::vector<std::pair<uint64_t, std::string>>;

// The beginning of their body. Release 0.3.0 knows the first three, and skips other commands.
struct own_request {
  enum class kind : uint8_t {
    known_messages = 0,  // a query, for a vector of type_hash
    outputs_after = 1,   // a query, for numbered_entries
    acknowledge = 2,     // a command: the outputs up to `id` were delivered
    description = 3,     // a query, for the program_types
    types = 4,           // both: an envelope for the next `id` messages. So is its result
    refused = 5,         // a command in place of one that the leader has refused, and the reason
    pending_calls = 6,   // a query, with the targets to leave out, for call_table::batches
    calls = 7,           // a command: an envelope from another replicated actor. So is its result
    responses = 8,       // a command: an envelope with the responses to this actor's calls
    client_news = 9,     // a query, with a client_report, for client_news
    client_report = 10,  // a command with the same
  };
  kind what = kind::known_messages;
  uint64_t id = 0;

  bool has_envelope() const {
    return what == kind::types || what == kind::calls || what == kind::responses;
  }
  friend auto inspect(auto& f, own_request& r) { return f(r.what, r.id); }
};

// Says who has written messages, and with which types.
struct types_envelope {
  uint64_t source = 0;                 // a front's session, or a caller's identity
  std::string types = {};              // encoded used_types (program_types.h)
  std::vector<uint64_t> senders = {};  // of the next messages, as client::number
  numbered_entries messages = {};      // of calls and responses
  std::string target = {};             // that has given the responses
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
  // The leader has approved it: no member that it knows of runs 0.3.0, which exits at such an
  // entry. Only an approved envelope changes the state.
  bool is_approved = false;
};
// Nothing for a message of the program.
std::optional<own_entry> own_entry_in(const message_entry& entry);
std::string bytes_of(const own_entry& entry);
// The same as the only command or query of a request.
frames only(const own_entry& entry);

// Nothing for an error, and for what 0.3.0 answers.
template <class T>
std::optional<T> value_in_result(std::string_view result) {
  return result.starts_with(value_follows) ? codec::decode<T>(result.substr(1)) : std::nullopt;
}

}  // namespace troupe
