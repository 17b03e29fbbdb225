// Tries how a node would open its data directory, and changes nothing there.
#pragma once

#include <memory>
#include <string>

#include <absl/status/statusor.h>

#include "proto/ids.h"
#include "storage/snapshots/snapshot_store.h"

namespace troupe::storage {

// Goes as far as open_on_disk and open_snapshots (on_disk.h) each would before it has to make,
// rename or cut a file. What they refuse they refuse before that, with the same errors. Leftovers
// count as removed. Null where the snapshots cannot be opened that way, as in a new directory.
absl::StatusOr<std::shared_ptr<snapshot_store>> try_on_disk(const std::string& dir, node_id node);

// The same for a directory that a running node has locked. Its log changes all the time, and is not
// read.
absl::StatusOr<std::shared_ptr<snapshot_store>> try_while_in_use(const std::string& dir,
                                                                 node_id node);

// Whether a process has locked the data directory.
bool is_in_use(const std::string& dir);

// Whose data directory this is; 0 if it has no readable identity.
node_id node_of(const std::string& dir);

}  // namespace troupe::storage
