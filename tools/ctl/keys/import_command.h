// `ctl import`: writes the keys of an RDB file to the cluster.
#pragma once

#include "tools/ctl/common/command.h"

namespace troupe::tools {

absl::StatusOr<action> parse_import(words args);

}  // namespace troupe::tools
