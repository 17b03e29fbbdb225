// The cluster version says which of Troupe's own formats a cluster may use in its log, snapshots
// and messages. It is part of the membership. The leader raises it when all members support the
// next one, and a node that does not support it exits.
//
// A new format gets a name below, and is used only once the membership has that version. It needs
// no other check for older members (actors/README.md, "Versions").
#pragma once

#include <cstdint>

namespace troupe {

enum class cluster_version : uint16_t {
  none = 0,  // the log records no version yet
  // Release 0.1.0.
  first = 1,
  // Releases 0.2.0 and 0.3.0.
  batch_time = 2,
  // Release 0.4.0.
  envelopes = 3,     // a replicated actor describes its types, and has calls and clients
  host_records = 3,  // hosts remember each other, and the names of all groups
  // Release 0.5.0.
  agreed_types = 4,
  lives = 4,             // also a bound for callers, and an operator's commands for calls
  paced_heartbeats = 4,  // pulses stand in for the heartbeats of groups that are awake
  // Release 0.6.0.
  outcomes = 5,         // the log of a shard has what its handlers have done, and no requests
  agenda_rules = 5,     // sizes in an agenda do not depend on the program, and far timers saturate
  member_settings = 5,  // member::never_campaigns and member::data
  // Release 0.7.0.
  set_aside_calls = 6,  // a shard keeps a call that it cannot handle yet, and responds later
  task_attempts = 6,    // a shard logs when an attempt begins, and remembers erased entities
  entity_rows = 6,      // a shard logs changes of rows
  // Release 0.8.0.
  call_outcomes = 7,   // notifications; an actor's fail-calls looks like no refusal
  initial_states = 7,  // a decision has the description of the leader's program
  served_time = 7,     // windows and retentions leave out the time of an outage
  held_imports = 7,    // an import holds the timers and tasks, as a restore does

  newest = 7,  // of this release
};

// Releases up to this version do not know the cluster version. They run on in a cluster that has
// it, until they meet a format that they lack. Every later version keeps them out.
inline constexpr cluster_version last_version_without_barrier{4};

constexpr uint16_t cluster_version_number(cluster_version v) { return static_cast<uint16_t>(v); }

// Whether a release that supports only `supported` exits in a cluster of version `cluster`.
constexpr bool is_barred_from(cluster_version cluster, cluster_version supported) {
  return cluster > supported && cluster > last_version_without_barrier;
}

}  // namespace troupe
