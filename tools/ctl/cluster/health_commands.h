// `ctl health` and `ctl members`, which believe no node that a quorum has not confirmed.
#pragma once

#include "tools/ctl/common/command.h"
#include "tools/ctl/report/health.h"

namespace troupe::tools {

// Prints `h`. `refused`: the cluster is unavailable.
exit_code report_health(const session& s, const health& h);
exit_code show_health(session& s);
// `refused`: without a quorum. It then prints the members that the node knows, and which answer.
exit_code show_members(session& s);

}  // namespace troupe::tools
