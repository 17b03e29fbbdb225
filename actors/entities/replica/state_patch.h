// The difference between two states of an entity, so that a small change of a large state is small
// in the log.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/entities/program/outcome.h"

namespace troupe::entity_detail {

state_change make_patch(std::string_view before, std::string_view after);
// Returns nullopt if the patch is damaged, or was made for a state of another size.
std::optional<std::string> apply_patch(std::string_view before, const state_change& patch);

}  // namespace troupe::entity_detail
