// The part of `check` that is the same for one cluster and for each group of a host.
#pragma once

#include <variant>

#include "tools/ctl/common/command.h"
#include "tools/ctl/report/machine_text.h"

namespace troupe::tools {

// Has all members compute a digest of their state at the same entry, and compares the digests.
// If the cluster refuses that or does not answer, it prints the reason to stderr, and returns the
// code with which ctl should exit.
std::variant<check_result, exit_code> compare_states(session& s);

}  // namespace troupe::tools
