// Whose snapshot a node takes while several donors (log_donor.h) send theirs. The node stages one
// snapshot at a time, so each donor would otherwise discard the pieces of the others for ever.
#pragma once

#include "actors/core/chunk_cursor.h"
#include "actors/core/messages.h"
#include "actors/core/timing.h"

namespace troupe {

class donor_choice {
 public:
  // The first snapshot stays chosen until its next piece is overdue.
  bool admits(const core::snapshot_request& piece, const core::timing& timing, instant now) {
    if (piece.snapshot != chosen_ && now < overdue_at_) return false;
    chosen_ = piece.snapshot;
    overdue_at_ = now + timing.rpc_timeout(byte_count(core::chunk_cursor::longest));
    return true;
  }

 private:
  snapshot_name chosen_;
  instant overdue_at_ = instant::min();
};

}  // namespace troupe
