// What the library keeps of a program beside the program's struct. Snapshots have all of
// it.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "actors/machine.h"
#include "actors/programs/actor_feed.h"
#include "actors/programs/description/agreed_types.h"
#include "actors/programs/effects/agenda.h"
#include "actors/programs/idempotency_table.h"
#include "actors/programs/served_clock.h"

namespace troupe {

struct library_state {
  void set_predecessor(std::string description, const program_types& own) {
    predecessor = description != own.bytes() ? std::move(description) : "";
  }

  agenda asked;
  idempotency_table keys = {};
  served_clock clock = served_clock();
  // No result and no digest depends on the rest, so a snapshot may lack it.
  std::optional<agreed_types> agreed = {};
  uint64_t retired_at = 0;  // as in program_requirements
  feed_notes feed = {};
  // The description of the program that has run on this state last, as far as the snapshot and the
  // log show it. Empty if it is this program. It is not saved.
  std::string predecessor = {};
};

// What the node tells a machine beside its commands.
struct log_context {
  log_index at = {};      // the entry that is being applied, or else the last one
  uint64_t founding = 0;  // the cluster's id; 0: unknown
  machine_version version = {};
};

// A snapshot whose library_state is read, and converted to this program's types.
struct snapshot_parts {
  library_state library;
  std::optional<std::string> state;  // the program's, if it was saved by `inspect`
  snapshot_source& rest;             // otherwise its own stream
};

}  // namespace troupe
