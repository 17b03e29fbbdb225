// Commands that find runs or entities by a filter, and change all of them.
#pragma once

#include <string>

#include "tools/ctl/entities/shard_set.h"

namespace troupe::tools {

using shard_action = std::function<command_result(shard_set&, const choices&)>;

// In both, `args` are a type and then words such as `phase=failed`.
absl::StatusOr<shard_action> parse_run_listing(words args);
absl::StatusOr<shard_action> parse_run_change(entity_detail::bulk_change::action what, words args);

command_result erase_entities(const std::string& type, const std::string& prefix, shard_set& shards,
                              const choices& chosen);

}  // namespace troupe::tools
