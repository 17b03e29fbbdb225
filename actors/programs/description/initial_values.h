// Finds the initial values of a state that differ between two releases of a program. The data
// depends on them (actor_description::why_initial_values_stay).
#pragma once

#include <string>
#include <vector>

#include "actors/programs/description/actor_description.h"

namespace troupe {

// Each finding names its type and field, and says what to write. `before` is the schema of a state.
// A declaration of either program counts, so a rollback has no findings.
std::vector<std::string> changed_initial_values(const std::string& before,
                                                const actor_description& now);
// The same between two new values of the program, which differ if a value is computed.
std::vector<std::string> computed_initial_values(const actor_description& program);

// Whether a struct, or a struct among its members, declares a `variable_initial_value`.
bool any_initial_value_varies(const codec::schema& all, const codec::schema::type& of);

}  // namespace troupe
