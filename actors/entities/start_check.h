// The check of types with which a host of entities starts.
#pragma once

#include "absl/status/status.h"
#include "actors/group_host.h"
#include "actors/programs/description/actor_description.h"

namespace troupe::entity_detail {

// Both return kFailedPrecondition if the program does not fit the data. `shard` describes it.

// Whether a replica on this host has refused the program so far.
absl::Status check_own_replicas(const group_host& host, const actor_description& shard);

// Blocks until the replica of a shard, on any host, has told what its data needs. A host passes
// requests on in its own types, so it must not wait for a replica of its own to judge them.
absl::Status check_against_shards(const group_host& host, const actor_description& shard);

}  // namespace troupe::entity_detail
