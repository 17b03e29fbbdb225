// The commands and queries of a program that are for the library, and not for a handler.
// Each is a request and a payload; own_entries.h has the types of payloads and answers.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "actors/programs/description/own_entries.h"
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
struct pending_calls {};  // with a wanted_calls, for call_batches
struct waiting_calls {};  // for the call_backlog of each target
struct news {};           // with a client_report, for client_news
struct failures {};       // only a log of outcomes keeps failed work
struct held_work {        // for a held_page (effects/held_page.h)
  uint64_t after_id = 0;
};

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
struct refused {                   // replaces a refused command or query; the payload is the reason
  uint64_t ends_with_rollout = 0;  // 0: the error is final
};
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
struct set_held {  // as agenda::set_held; returns whether the work was held before
  uint64_t is_on = 0;
};
struct cancel_held {  // returns how many timers, tasks and outputs it has found
  uint64_t id = 0;
};

// -- in place of a write --

struct idempotent {        // with an idempotent_request
  uint64_t window_ms = 0;  // for how long its key is remembered; the leader sets it
};

// A request that only an upper layer knows, one of a later release, or a malformed one. As a
// command it is skipped.
struct other {
  uint64_t number = UINT64_MAX, field = 0;
};

using any = std::variant<known_messages, outputs, acknowledge, description, types, refused,
                         pending_calls, calls, responses, news, report, decision, last_decision,
                         requirements, name_life, waiting_calls, fail_calls, pause_calls, failures,
                         idempotent, held_work, set_held, cancel_held, other>;
// What the log stores for each of these but the last. The gaps, and the numbers up to 49, are left
// to upper layers.
inline constexpr std::array<uint8_t, std::variant_size_v<any> - 1> numbers{
    0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 21, 25, 50, 51, 52};

}  // namespace own_request

// The log has an approval as the hash of its entry, and so has no later one than this.
inline constexpr cluster_version newest_approval = cluster_version::lives;

constexpr type_hash hash_of_approval(cluster_version approved_for) {
  if (approved_for >= newest_approval) return 3;
  return approved_for >= cluster_version::envelopes ? 2 : 0;
}

constexpr cluster_version approval_of_hash(type_hash hash) {
  if (hash == 3) return newest_approval;
  return hash == 2 ? cluster_version::envelopes : cluster_version::none;
}

struct own_entry {
  own_request::any request;
  std::string_view payload;
  // The leader approves a command by naming the version that it needs. No client can forge that,
  // since the leader refuses a command that has an approval.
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
std::optional<own_entry> own_entry_in(std::string_view command);
std::string bytes_of(const own_entry& entry);
// Encodes the entry as the only command or query of a request.
frames only(const own_entry& entry);

}  // namespace troupe
