// `ctl restore FILE DATA_DIR ID=HOST:PORT`.
#pragma once

#include <string>

#include "storage/env/env.h"
#include "tools/ctl/common/command.h"

namespace troupe::tools {

// The only member of a restored cluster.
struct founder {
  node_id id;
  std::string address;
};

// One of the groups of a host.
absl::Status restore_group(storage::env& files, const std::string& file, const std::string& dir,
                           const founder& who, const choices& chosen);

// Creates the data directory of a node that is a new cluster by itself, with the state from a
// backup. `refused`: nothing changed.
command_result restore(words args, const choices& chosen);

}  // namespace troupe::tools
