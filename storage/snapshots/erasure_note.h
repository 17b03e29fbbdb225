// How far a node has removed erased data from its files, and when. It outlives a restart, so that
// a node which restarts often still removes such data in time.
#pragma once

#include "../../proto/ids.h"

namespace troupe::storage {

struct erasure_note {
  log_index upto;  // no file has what the entries up to here have erased or overwritten
  log_time at;     // on the calendar; 0: there is no note

  bool operator==(const erasure_note&) const = default;
};

}  // namespace troupe::storage
