// Finds the names that have changed between two releases of a program without a declaration. The
// bytes cannot tell a renamed field from another one in its place, which must not get its values.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "actors/programs/description/program_types.h"

namespace troupe {

// Each finding names its type, and says what to write. A declaration of either program counts, so a
// rollback has no findings.
std::vector<std::string> undeclared_renames(const program_types& before, const program_types& now);

// Adds to the refusal of a program what to declare for a type or field of `before` that it lacks.
absl::Status with_advice(const absl::Status& refusal, const program_types& before,
                         const program_types& now);

// Visits each state, message and result that both programs have, and whose schemas differ.
using changed_type_visitor = std::function<void(
    const std::string& name, const codec::schema& before, const codec::schema& now)>;
void for_each_changed_type(const program_types& before, const program_types& now,
                           const changed_type_visitor& visit);

}  // namespace troupe
