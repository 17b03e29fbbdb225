// Commands that only read. `health` and `members` believe no node that a quorum has not confirmed.
#pragma once

#include "tools/ctl/common/command.h"
#include "tools/ctl/report/health.h"

namespace troupe::tools {

// Prints `h`. `refused`: the cluster is unavailable.
exit_code report_health(const session& s, const health& h);

}  // namespace troupe::tools
