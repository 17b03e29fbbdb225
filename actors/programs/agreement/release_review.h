// What a start and --troupe.check-against say about a release beyond whether it can read the data.
#pragma once

#include "actors/command_format.h"
#include "actors/programs/description/actor_description.h"

namespace troupe {

command_format::release_review review_of(const actor_description& program,
                                         const command_format::predecessor& before);

// Names a handler that is `const` in only one of the programs; empty if there is none.
std::string why_const_differs(const program_types& own, const program_types& other);

}  // namespace troupe
