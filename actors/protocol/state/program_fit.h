// Whether a program may serve a cluster's data: the checks of types that a node makes itself, and
// that `check-against` makes beforehand. A conflict is a reason against it.
#pragma once

#include <string>
#include <vector>

#include "actors/command_format.h"
#include "actors/machine.h"

namespace troupe {

// Compares the program with one that runs the cluster, or has run it last.
std::vector<std::string> conflicts_with(const command_format& own,
                                        const command_format::predecessor& before);

// Judges the state of a machine of this program. Only the newest state of a cluster counts: an
// earlier one may have names or versions that a later release has rightly dropped.
std::vector<std::string> conflicts_in_state(const command_format& own, machine& loaded);

std::string refusal_for(const std::vector<std::string>& conflicts);

}  // namespace troupe
