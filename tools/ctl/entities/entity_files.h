// Entities as JSON Lines: `ctl entities list`, `export` and `import`.
#pragma once

#include <string>

#include "tools/ctl/entities/shard_set.h"

namespace troupe::tools {

// An empty `type` means all types.
command_result list_entity_keys(const std::string& type, shard_set& shards, const choices& chosen);
command_result export_entities(const std::string& file, shard_set& shards, const choices& chosen);
command_result import_entities(const std::string& file, shard_set& shards, const choices& chosen);

}  // namespace troupe::tools
