// `ctl recover DATA_DIR [HOST:PORT]`.
#pragma once

#include "storage/offline/refound.h"
#include "tools/ctl/common/command.h"

namespace troupe::tools {

// Explains what will happen, asks on stdin for confirmation unless --yes is given, and bootstraps a
// new cluster with the data in the directory. `refused`: nothing changed except what a start of the
// node repairs as well. `unknown`: the new directory is there, but the last steps are missing; the
// same command completes them.
command_result recover(words args, const choices& chosen);
// The same for the directory of one node or group. An empty `address` keeps the old one.
exit_code recover_dir(storage::env& files, const std::string& dir, const std::string& address,
                      const choices& chosen);

// Prints why `dir` was not made as `how` says, by `recover` or `restore`, and what to do.
exit_code explain_refounding(storage::env& files, const std::string& dir,
                             const storage::refounding& how, const absl::Status& why);

}  // namespace troupe::tools
