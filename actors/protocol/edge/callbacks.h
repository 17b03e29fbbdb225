// The callbacks and the bound of the writes and reads of a node's handle (../../raft.h).
#pragma once

#include <string_view>

#include <absl/functional/any_invocable.h>

#include "../messages/messages.h"

namespace troupe {

// The answer to one command or query. `result` is valid during the call only.
struct answer {
  raft_errc code = raft_errc::none;
  node_id leader;   // with not_leader: the node to ask instead, if known
  log_index index;  // the command's place in the log; of a query: the state that answered
  std::string_view result;
  leader_id under;  // of an applied command: the leadership that put it into the log
};
// Each callback runs once: on a thread of the actor system or, when nothing was taken, on the
// caller's thread before the call returns. Keep it short and never block in it. It may be empty.
using callback = absl::AnyInvocable<void(const answer&)>;
using outcome_callback = absl::AnyInvocable<void(const outcome&)>;
// The command is committed under this log id, but not applied yet.
using commit_callback = absl::AnyInvocable<void(const log_id&)>;

}  // namespace troupe
