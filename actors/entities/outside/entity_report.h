// What `ctl entity` and `ctl entities` show. The shard makes the JSON, since ctl lacks the
// program's Protobuf types.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "actors/entities/program/shard_requests.h"
#include "actors/entities/replica/shard_store.h"

namespace troupe::entity_detail {

// `type` is a log name, with or without its namespace.
absl::StatusOr<std::string> report_entity(const shard_store& store, const std::string& type,
                                          const std::string& key);
absl::StatusOr<exported_page> export_entities(const shard_store& store, const export_query& query);
entity_failures list_set_aside(const shard_store& store);
shard_summary summarize(const shard_store& store);

}  // namespace troupe::entity_detail
