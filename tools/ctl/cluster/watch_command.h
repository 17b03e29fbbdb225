// Shows all members of the cluster, again and again.
#pragma once

#include "tools/ctl/common/command.h"

namespace troupe::tools {

exit_code watch(session& s);

}  // namespace troupe::tools
