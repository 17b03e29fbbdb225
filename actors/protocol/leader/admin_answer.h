// How the parts of a leader answer an operator.
#pragma once

#include <functional>
#include <string>

#include "absl/strings/str_cat.h"
#include "actors/protocol/messages/messages.h"

namespace troupe {

// Only the first call has an effect. If the last copy is dropped without one, the operator gets
// `outcome_unknown`.
using admin_answer = std::function<void(admin_reply)>;

// For what a leader does on its own.
inline void answer_nobody(const admin_reply& /*reply*/) {}

inline admin_reply refusal_of_replaced(node_id leader, node_id id) {
  const auto why =
      absl::StrCat("node ", id.value, " came back with another data directory: ", "`remove ",
                   id.value, "`, then add it again");
  return {raft_errc::not_allowed, leader, {}, why};
}

}  // namespace troupe
