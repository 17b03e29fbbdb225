// The storage of a host that joins others which manage themselves.
#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "actors/member_options.h"
#include "storage/groups/group_storage.h"

namespace troupe {

struct joined_host {
  node_id id;
  std::shared_ptr<storage::group_storage> storage;
};

// Asks the hosts of `options.join` for an id and the list, unless the data directory is in use
// already.
absl::StatusOr<joined_host> join_hosts(caf::actor_system& system, const member_options& options,
                                       const std::string& address);

}  // namespace troupe
