// Loads the file of a snapshot into a machine, and replays its batches if it is a seed
// (storage/snapshots/seed.h).
#pragma once

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "actors/machine.h"
#include "actors/protocol/state/machine_rules.h"
#include "storage/snapshots/snapshot_file.h"

namespace troupe {

// Whether the file has a state. A seed may have only batches.
bool has_state(const storage::snapshot_meta& snapshot);

// `go_on` is called for each block and batch, and its error ends the function.
absl::Status load_state(storage::snapshot_reader& from, machine& to, machine_rules& rules,
                        absl::FunctionRef<absl::Status()> go_on);
// Applies the entries of `b` that follow `applied`.
absl::Status replay_batch(const batch& b, log_index applied, machine& to, machine_rules& rules);
// `to` has loaded the state of the seed, if there is one. Commands get the indices and times that
// they had in the old cluster.
absl::Status replay_seed(storage::snapshot_reader& seed, machine& to, machine_rules& rules,
                         absl::FunctionRef<absl::Status()> go_on);

}  // namespace troupe
