// What a shard tells operators, its task courier, and the readers of its feed.
#pragma once

#include <string>

#include "actors/entities/program/shard_requests.h"
#include "actors/entities/replica/shard_store.h"

namespace troupe::entity_detail {

// The result of a shard_request or of own_request::failures; nothing for any other query.
std::string answer_query(const shard_store& store, const own_entry& query);
// What is wrong in the state, for the node's health; empty if nothing is.
std::string problem_of(const shard_store& store);

}  // namespace troupe::entity_detail
