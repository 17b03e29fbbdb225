// Applies the batches of a seed (storage/snapshots/seed.h) to a machine.
#pragma once

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "actors/machine.h"
#include "actors/state/machine_rules.h"
#include "storage/snapshots/snapshot_file.h"

namespace troupe {

// `to` has loaded the state of the seed, if there is one. Commands get the indices and times that
// they had in the old cluster. `go_on` is called before each batch, and its error ends the replay.
absl::Status replay_seed(storage::snapshot_reader& seed, machine& to, machine_rules& rules,
                         absl::FunctionRef<absl::Status()> go_on);

}  // namespace troupe
