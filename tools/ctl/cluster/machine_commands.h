// The part of `check` that is the same for one cluster and for each group of a host.
#pragma once

#include <variant>

#include "tools/ctl/common/command.h"
#include "tools/ctl/report/machine_text.h"

namespace troupe::tools {

// With an exit code, the states were not compared, and it has said why.
std::variant<check_result, exit_code> compare_states(session& s);

}  // namespace troupe::tools
