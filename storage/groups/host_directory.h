// The directory of a host: whose it is, how it is set up, and how a group is deleted from it.
#pragma once

#include <memory>
#include <string>

#include <absl/functional/function_ref.h>
#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "storage/env/env.h"
#include "storage/groups/group_storage.h"

namespace troupe::storage {

inline std::string groups_of(const std::string& host_dir) { return host_dir + "/groups"; }
inline std::string catalog_of(const std::string& host_dir) { return host_dir + "/catalog"; }

// Locks the directory, and sets it up if it is new. Errors as of open_groups.
absl::StatusOr<std::unique_ptr<dir_lock>> claim_host_directory(
    env& files, const group_storage_options& options);

// Removes the identity from a directory that has no group and no record of one, so that a host of
// any id may claim it. After an interruption it is still that of its host, or free.
// kFailedPrecondition when it is in use or has groups.
absl::Status release_host_directory(env& files, const std::string& dir);

// Whose directory it is, for offline tools. Errors as of read_twin_file.
absl::StatusOr<node_id> read_host_id(env& files, const std::string& dir);

// Whether erase_group() has begun in a group's directory. Nothing there counts any more.
absl::StatusOr<bool> is_being_erased(env& files, const std::string& dir);
// Deletes a group's directory from `parent`; durable when it returns. Calls `forget` when nothing
// there counts any more, and before others can fill the directory again.
absl::Status erase_group(env& files, const std::string& parent, const std::string& name,
                         absl::FunctionRef<absl::Status()> forget);

}  // namespace troupe::storage
