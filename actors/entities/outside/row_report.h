// The rows in `ctl entity` and in an export, as JSON.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "actors/entities/program/shard_requests.h"
#include "actors/entities/replica/shard_store.h"

namespace troupe::entity_detail {

// An object with the number of the entity's rows of each type, and the first ones.
absl::StatusOr<std::string> report_rows(const shard_store& store, const entity_id& owner);
// `after` is the last_key of the page before.
absl::StatusOr<exported_page> export_rows(const shard_store& store, type_hash type,
                                          const std::string& after);

}  // namespace troupe::entity_detail
