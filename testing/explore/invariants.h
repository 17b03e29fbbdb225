// What must hold in each state (figure 3.2 of the thesis, and section 6.4.1).
#pragma once

#include <span>
#include <string_view>

#include "testing/explore/node.h"

namespace troupe::explore {

// The rule that this state breaks; empty if there is none.
std::string_view broken_rule(std::span<const node* const> nodes,
                             std::span<const message* const> history, core::vote_mode mode);

// For a node that is elected while the history has `earlier`.
std::string_view broken_by(const was_elected& now, const was_elected& earlier,
                           core::vote_mode mode);

}  // namespace troupe::explore
