// A warning that several parts of the server give.
#pragma once

#include <string>
#include <string_view>

#include "actors/protocol/context/node_context.h"
#include "proto/trace.h"

namespace troupe {

// `source` says who has reported the removal; empty: the node has it in its own log.
inline void warn_of_removal(const node_context& node, std::string_view source) {
  const auto line =
      "node " + std::to_string(node.id.value) + " was removed from the cluster" +
      std::string(source) + "; " +
      node.policy->advice(node_policy::problem::removed, "stop it, or `ctl add-learner` it again");
  if (node.policy->is_removal_routine && source.empty())
    TROUPE_EVENT(info) << line;
  else
    TROUPE_EVENT(warn) << line;
}

}  // namespace troupe
