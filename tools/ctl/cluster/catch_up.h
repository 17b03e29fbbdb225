// Waits for a learner to catch up.
#pragma once

#include "tools/ctl/common/command.h"

namespace troupe::tools {

// Waits until node `id` has all that the leader's log held at the start, and prints its progress to
// stderr. Exit code 3 when the patience is over: the node is a member then, but not caught up.
exit_code await_caught_up(session& s, node_id id);

}  // namespace troupe::tools
