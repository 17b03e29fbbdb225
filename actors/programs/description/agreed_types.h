// The types that a cluster has decided to take, and whether a program can run on its data.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include <absl/status/status.h>

#include "../../../proto/cluster_version.h"
#include "actor_description.h"
#include "own_entries.h"

namespace troupe {

// The content of a decision. Each one replaces the one before.
struct agreed_types {
  // Returns nullopt if `command` is no decision.
  static std::optional<agreed_types> in(std::string_view command);
  static std::optional<agreed_types> in_payload(std::string_view payload);
  std::string command() const;
  // Whether older entries may have a type that this program has dropped.
  bool retires_unknown_type(const program_types& program) const;

  // Every message enters the log in these types, so a program that covers them can read the log.
  program_types types;
  uint64_t version = 0;  // the machine version at which all types were last decided
  std::map<type_hash, std::string> retired = {};  // the names of types that were taken before
  // The first agreed schema of each type that has been widened, with the state as `own_message`.
  // Older entries and snapshots lack the fields beyond it.
  std::map<type_hash, std::string> first_schemas = {};
  bool bounds_callers = false;  // see caller_table::begin_forgetting
  // Cluster version 5 has added these, so `inspect` leaves them out. The machine follows the rules
  // of `cluster` from this decision on.
  cluster_version cluster = cluster_version::none;
  std::map<std::string, uint64_t> keyed_versions = {};  // by the name of the type
  // From cluster_version::initial_states on: the description of the leader's program. It has the
  // present names and initial values, also of fields that `types` lacks so far.
  std::string release = {};

  friend auto inspect(auto& f, agreed_types& a) {
    return f(a.types, a.version, a.retired, a.first_schemas, a.bounds_callers);
  }
};

// The types of the entries that wait in a state.
struct pending_types {
  std::set<type_hash> timers, outputs, calls, notices;  // `timers` has client_down, too

  friend auto inspect(auto& f, pending_types& p) {
    return f(p.timers, p.outputs, p.calls, p.notices);
  }
};

// What a running member tells a program that is to join or replace it.
struct program_requirements {
  std::optional<agreed_types> agreed;
  program_types running;  // the member's own types, in which it has its state
  pending_types pending;
  // A log index from which on no retired type was pending or in the log; 0 while one is pending.
  uint64_t retired_at = 0;
  // From the oldest stored value of each keyed type to its agreed version.
  keyed_version_ranges keyed = {};
  std::string release = {};  // as in agreed_types

  // Release 0.7.0 cannot read an answer that has `release`.
  friend auto inspect(auto& f, program_requirements& r) {
    if (std::is_same_v<decltype(f), codec::reader&> || !r.release.empty())
      return f(r.agreed, r.running, r.pending, r.retired_at, r.keyed, r.release);
    return f(r.agreed, r.running, r.pending, r.retired_at, r.keyed);
  }
};

// Nothing if the program lacks the type. `own_message` stands for the state.
message_type type_in(const program_types& program, type_hash id);

// Each error names the type, and the field if it is about one.
//
// Checks that a program has all of the agreed types, and the same initial values for the fields
// that were appended to them, since older entries get those values.
absl::Status check_covers(const program_types& program, const agreed_types& agreed);
// The same, and that its own further fields have constant initial values.
absl::Status check_program(const actor_description& program, const agreed_types& agreed);
// `written` are the types of the program that has the state.
absl::Status check_pending(const actor_description& program, const pending_types& pending,
                           const program_types& written);
absl::Status check_keyed_versions(const program_types& program, const keyed_version_ranges& used);
absl::Status check_requirements(const actor_description& program,
                                const program_requirements& needs);

}  // namespace troupe
