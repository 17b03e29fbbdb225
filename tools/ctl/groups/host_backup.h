// Makes a backup of all groups (actors/hosts/backup_list.h).
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "actors/hosts/backup_list.h"
#include "tools/ctl/common/command.h"

namespace troupe::tools {

std::string text_of_missing(const backup_list& list);

// Also one that was interrupted.
bool is_host_backup(const std::string& dir);

// `ctl backup DIR`.
absl::StatusOr<action> parse_host_backup(words args);

}  // namespace troupe::tools
