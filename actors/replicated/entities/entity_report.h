// What `ctl entity` shows. The shard makes the JSON, since ctl lacks the program's Protobuf types.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "actors/replicated/entities/shard_store.h"

namespace troupe::entity_detail {

// `type` is a log name, with or without its namespace.
absl::StatusOr<std::string> report_entity(const shard_store& store, const std::string& type,
                                          const std::string& key);

}  // namespace troupe::entity_detail
