// `ctl trace LOG…`.
#pragma once

#include "tools/ctl/common/command.h"

namespace troupe::tools {

// Prints the way of requests through the nodes whose logs these are: of the one that --request
// names, or of all in the last second.
command_result trace_requests(words args, const choices& chosen);

}  // namespace troupe::tools
