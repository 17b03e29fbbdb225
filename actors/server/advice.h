// A warning that several parts of the server give.
#pragma once

#include <string_view>

#include "actors/context/node_context.h"
#include "proto/trace.h"

namespace troupe {

// `source` says who has reported the removal.
inline void warn_of_removal(const node_context& node, std::string_view source) {
  TROUPE_EVENT(warn) << "node " << node.id << " was removed from the cluster" << source << "; "
                     << node.policy->advice(node_policy::problem::removed,
                                            "stop it, or `ctl add-learner` it again");
}

}  // namespace troupe
