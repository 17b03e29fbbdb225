// Does with a running member's data what its start would do: loads its snapshot, replays its log,
// and compares the results with those that it has recorded. The data is streamed, and not stored.
#pragma once

#include <functional>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/protocol/messages/messages.h"
#include "actors/protocol/state/machine_rules.h"

namespace troupe {

struct member_data {
  node_id id;
  bool has_snapshot = false;
  std::vector<core::result_mark> results;  // the log is replayed up to the last one
  std::function<absl::StatusOr<backup_reply>(const backup_request&)> fetch;
};

// Exceptions of the machine pass through.
absl::Status load_backup(storage::snapshot_reader& backup, machine& into, machine_rules& rules);

// kFailedPrecondition: a start with this program would fail. Otherwise the errors of `fetch`.
absl::Status replay_member(const member_data& member, machine& empty, const node_config& config);

}  // namespace troupe
