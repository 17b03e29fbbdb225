// What the library keeps of a replicated actor beside the program's struct. Snapshots have all of
// it.
#pragma once

#include <optional>

#include "actor_feed.h"
#include "effects/agenda.h"
#include "idempotency_table.h"
#include "types/agreed_types.h"

namespace troupe {

struct library_state {
  agenda asked;
  idempotency_table keys = {};
  // No result and no digest depends on the rest, so a snapshot may lack it.
  std::optional<agreed_types> agreed = {};
  uint64_t retired_at = 0;  // as in program_requirements
  feed_notes feed = {};
};

}  // namespace troupe
