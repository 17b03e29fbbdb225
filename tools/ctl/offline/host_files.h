// `verify`, `restore` and `recover` for all groups of a host that is not running.
#pragma once

#include <string>

#include "absl/functional/function_ref.h"
#include "tools/ctl/common/command.h"
#include "tools/ctl/offline/restore_command.h"

namespace troupe::tools {

bool is_host_dir(const std::string& dir);
// Whether it is that of a group in a host's directory.
bool is_group_dir(const std::string& dir);

// `dir` is a host's data directory, or a backup of all groups. `verify_one` gets each group's
// directory or file, and the greatest of its results is returned.
absl::StatusOr<exit_code> verify_groups(
    const std::string& dir,
    absl::FunctionRef<exit_code(const std::string& path, const std::string& group)> verify_one);
// Makes the data directory of a host that is the only member of all groups of the backup.
command_result restore_host(const std::string& backup, const std::string& dir, const founder& who,
                            const choices& chosen);
// Makes a host the only member of all its groups. An empty `address` keeps the old one.
command_result recover_host(const std::string& dir, const std::string& address,
                            const choices& chosen);

}  // namespace troupe::tools
