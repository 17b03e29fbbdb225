// Finds data directories of nodes, so that ctl puts nothing else there.
#pragma once

#include <string>

namespace troupe::tools {

// Whether `path` is below the data directory of a node, which takes every file there for its own.
// `path` need not exist.
bool is_below_data_dir(const std::string& path);

}  // namespace troupe::tools
