// The payloads and answers of the requests that are for the library (own_request.h).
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

// Says who has written messages, and with which types.
struct types_envelope {
  uint64_t source = 0;     // a front's session, a caller's identity, or an answering life
  std::string types = {};  // encoded used_types (program_types.h)
  std::vector<uint64_t> senders = {};  // of the next messages, as client::number
  numbered_entries messages = {};      // of calls and responses
  // Of responses: the call target that has given them. Of calls: `takes_late_responses`, or empty.
  // Of writes to a log of outcomes: the encoded used_types of the results that their sender can
  // read.
  std::string target = {};
  uint32_t client_timeout_ms = 0;  // of the senders
  bool spreads_ids = false;        // see agenda::spread_ids

  friend auto inspect(auto& f, types_envelope& e) {
    return f(e.source, e.types, e.senders, e.messages, e.target, e.client_timeout_ms,
             e.spreads_ids);
  }
};

// The caller logs outcomes, so the target may respond later.
inline constexpr char takes_late_responses[] = "late";

// The calls that wait for one target, for operators.
struct call_backlog {
  uint64_t calls = 0, bytes = 0;
  uint64_t waited_ms = 0;  // since the target last had none; 0: unknown

  friend auto inspect(auto& f, call_backlog& b) { return f(b.calls, b.bytes, b.waited_ms); }
};
using call_backlogs = std::map<std::string, call_backlog>;

// A write with an idempotency key.
struct idempotent_request {
  std::string key;
  uint64_t fingerprint = 0;  // of the message, by codec::hash_of_value
  std::string entry;
  friend auto inspect(auto& f, idempotent_request& r) { return f(r.key, r.fingerprint, r.entry); }
};

std::string result_with(const auto& value) { return value_follows + codec::encode(value); }

// Decodes the value of a result. Returns nullopt for an error, and for the answer to an unknown
// request.
template <class T>
std::optional<T> value_in_result(std::string_view result) {
  return result.starts_with(value_follows) ? codec::decode<T>(result.substr(1)) : std::nullopt;
}

}  // namespace troupe
