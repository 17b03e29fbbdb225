// Whether a program may serve a cluster's data: the checks of types that a node makes itself, and
// that `check-against` makes beforehand. A conflict is a reason against it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/command_format.h"
#include "actors/machine.h"

namespace troupe {

// Why the program must not run beside a member with this description, which has given this answer
// to command_format::requirements_query. Empty: it may.
std::string objection_beside(const command_format& own, std::string_view description,
                             std::string_view requirements);

// Judges the state of a machine of this program; the refusals are conflicts. Only the newest state
// of a cluster counts: an earlier one may have names or versions that a later release has rightly
// dropped.
command_format::release_review review_of_loaded(const command_format& own, machine& loaded);

std::string refusal_for(const std::vector<std::string>& conflicts);

}  // namespace troupe
