// The part of a shard's snapshots and digests that is not the library's (../README.md).
#pragma once

#include <memory>

#include "absl/status/statusor.h"
#include "actors/entities/replica/shard_store.h"

namespace troupe::entity_detail {

std::unique_ptr<snapshot_source> save_content(const shard_content& content);
absl::StatusOr<shard_content> load_content(snapshot_source& from, const shard_identity& identity);
// It needs no type, so members with different programs compare theirs.
std::unique_ptr<digest_source> digest_of_content(const shard_content& content);

}  // namespace troupe::entity_detail
