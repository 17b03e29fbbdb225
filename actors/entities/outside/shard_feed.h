// A shard's part of a feed: the newest state or the erasure of each key that has changed.
#pragma once

#include "absl/status/statusor.h"
#include "actors/entities/program/shard_requests.h"
#include "actors/entities/replica/shard_store.h"

namespace troupe::entity_detail {

absl::StatusOr<change_page> changes_after(const shard_store& store, const change_query& query);

}  // namespace troupe::entity_detail
