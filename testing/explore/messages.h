// What explored nodes send. The network keeps each message for as long as it can have an effect,
// and may deliver it at any time, any number of times, or never.
#pragma once

#include <algorithm>
#include <memory>
#include <variant>
#include <vector>

#include "actors/core/messages.h"

namespace troupe::explore {

struct entry {
  leader_id leader;
  std::shared_ptr<const core::membership> members = nullptr;
  bool after_restart = false;  // of its leader: it differs from what that wrote here before

  bool operator==(const entry& other) const {
    return leader == other.leader && after_restart == other.after_restart &&
           (members == other.members || (members && other.members && *members == *other.members));
  }
};
// The first one has index 1.
using entries = std::vector<entry>;

inline bool is_prefix(const entries& part, const entries& whole) {
  return std::ranges::mismatch(part, whole).in1 == part.end();
}

// For all other nodes.
struct vote_requests {
  core::vote_request request;
};
struct vote_answer {
  core::vote_request request;
  core::vote_reply reply;
};
// All appends that a leader can have sent so far: to any node, with any part of this log, and any
// commit index up to `committed`.
struct appends {
  vote leader;
  entries log;
  log_index committed;
  instant sent;
};
struct acknowledgement {
  node_id from;
  core::append_reply reply;
  instant sent;  // the request
};
struct transfer {
  core::transfer_request request;
};

// These two reach no node. They are the history that the invariants need.
struct was_elected {
  leader_id leader;
};
struct was_committed {
  vote by;
  entries log;
};

using message = std::variant<vote_requests, vote_answer, appends, acknowledgement, transfer,
                             was_elected, was_committed>;

// In the order of `message`.
enum class kind : uint8_t {
  vote_requests,
  vote_answer,
  appends,
  acknowledgement,
  transfer,
  was_elected,
  was_committed
};

inline bool is_history(kind k) { return k == kind::was_elected || k == kind::was_committed; }

}  // namespace troupe::explore
