// A shard's queries about its tasks. Each function returns the result.
#pragma once

#include <string>

#include "actors/entities/program/shard_requests.h"
#include "actors/entities/replica/shard_store.h"

namespace troupe::entity_detail {

std::string due_tasks(const shard_store& store, const wanted_tasks& asked);
std::string list_tasks(const shard_store& store);

}  // namespace troupe::entity_detail
