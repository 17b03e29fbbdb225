// What the server's errors and log lines advise an operator to do. The replica of a host needs
// other commands than a plain node, and to empty the host's directory would delete all its groups.
#pragma once

#include <string>
#include <string_view>

#include "actors/board/node_context.h"

namespace troupe {

// How to replace this member. For a plain node that is `plain`.
std::string replacement_advice(const node_context& node, std::string_view plain);

// What is left when no member has the state.
std::string restore_advice(const node_context& node);

// Logs that the node was removed. `source` says who reported that.
void warn_of_removal(const node_context& node, std::string_view source);

}  // namespace troupe
