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
  // Only stored data has the versions below `oldest_peer`. These name the rules of its replay.
  envelopes = 3,      // release 0.4.0: a replicated actor has calls and clients
  lives = 4,          // 0.5.0: also a bound for callers, and an operator's commands for calls
  outcomes = 5,       // 0.6.0: a shard logs what its handlers have done, and no requests
  agenda_rules = 5,   // sizes in an agenda do not depend on the program, and far timers saturate
  group_wishes = 5,   // the cluster map of managed hosts has groups
  task_attempts = 6,  // 0.7.0: a shard logs when an attempt begins, and remembers erased entities
  // Release 0.8.0.
  call_outcomes = 7,   // notifications; an actor's fail-calls looks like no refusal
  initial_states = 7,  // a decision has the description of the leader's program
  served_time = 7,     // windows and retentions leave out the time of an outage
  held_imports = 7,    // an import holds the timers and tasks, as a restore does
  large_runs = 7,      // a run keeps large values in rows, and tells its waiters which input it has
  expiry = 7,          // a shard notes the ages of the entities that expire

  // That of the last release, which every member supports. A leader logs at least this version
  // before its first command.
  oldest_peer = 6,
  newest = 7,  // of this release
};

constexpr uint16_t cluster_version_number(cluster_version v) { return static_cast<uint16_t>(v); }

}  // namespace troupe
