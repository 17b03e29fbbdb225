// The volume of a data directory: who owns the files there, and what can be changed.
#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "storage/env/env.h"

namespace troupe::tools {

// An absolute path without symbolic links. `path` need not exist, but a link must lead somewhere.
absl::StatusOr<std::string> resolve_dir(const std::string& path);

bool is_read_only(const std::string& dir);
// kFailedPrecondition when something in `dir` is a mount point, which cannot be moved.
absl::Status check_movable(storage::env& files, const std::string& dir);

// The file system for a command that reads `dir`. Opening a log creates files too: when root does
// it, they get the owner of the others.
std::unique_ptr<storage::env> env_for_reading(const std::string& dir);
// The same for a command that fills `dir`. For root the owner is `owner` (USER[:GROUP]), or else
// the first who is not root among the owners of the old files, the directory and its parent.
// kInvalidArgument for an `owner` that cannot be used.
absl::StatusOr<std::unique_ptr<storage::env>> env_for_writing(const std::string& dir,
                                                              const std::string& owner);
// Gives `dir` itself to the owner of its files: a new volume belongs to root. Returns a line for
// the operator when the service's user may not be able to use it, and otherwise nothing.
std::string hand_over_dir(const std::string& dir);
// Tells the operator how to start the node of a directory that has a new cluster of one.
std::string how_to_start(uint64_t id, const std::string& dir, const std::string& address);

}  // namespace troupe::tools
