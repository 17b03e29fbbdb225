// The part of a shard's snapshots and digests that is not the library's (../README.md).
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "actors/entities/replica/shard_store.h"

namespace troupe::entity_detail {

std::unique_ptr<snapshot_source> save_content(const shard_content& content);
absl::StatusOr<shard_content> load_content(snapshot_source& from);
// It needs no type, so members with different programs compare theirs.
std::unique_ptr<digest_source> digest_of_content(const shard_content& content);

// Adds the table as a map from each key to what `put` appends for its state. Null is an empty
// table.
void add_table(codec::image& into, const entity_table* table,
               std::function<void(entity_table::stored, std::string&)> put);

}  // namespace troupe::entity_detail
