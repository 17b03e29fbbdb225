// Adds the public messages of entities to the API port, and the listings and feeds that are public.
#pragma once

#include "actors/entities/program/shard_program.h"
#include "actors/programs/api/public_messages.h"

namespace troupe::entity_detail {

// `shards` are the options of a front with a group for each shard.
absl::Status add_entities_to_api(const shard_program& program, const group_host& host,
                                 const front::options& shards, api_port& to);

}  // namespace troupe::entity_detail
