// What operators learn of workflows.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "actors/command_format.h"
#include "actors/entities/replica/shard_draft.h"

namespace troupe::entity_detail {

// The state of a run as JSON, with its steps in a form that people can read.
absl::StatusOr<std::string> report_run(const shard_draft& shard, const entity_id& run);

// Replays each run that is under way, and changes nothing. It refuses a function that would stop a
// run, and warns of one that leaves a run stopped.
command_format::release_review review_runs(const shard_store& store);

}  // namespace troupe::entity_detail
