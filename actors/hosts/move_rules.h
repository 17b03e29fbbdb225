// The orders and checks of a move, whether group_admin or the planner's move_runner makes it.
#pragma once

#include <optional>
#include <string>

#include "actors/hosts/host_survey.h"

namespace troupe {

bool may_retry(raft_errc code);
std::string failure_at(node_id host, const admin_reply& reply);

proto::HostRequest order_to_stop(proto::Group group, proto::Group::State why);
// `at_target` is what the target lists of the group, and may be null.
absl::StatusOr<proto::HostRequest> order_to_join(const replica_info& leader, node_id to,
                                                 const replica_info* at_target);
// Fails if another move has taken `to`. To remove `from` as well would leave the group a voter
// short.
absl::Status check_target_is_free(const replica_info& leader, node_id from, node_id to);

struct members_step {
  bool is_done = false;                     // a leader other than the source has committed the goal
  std::optional<admin_request> order = {};  // for the leader; none: wait
};
// The next step from the leader's members towards a move. `address` is that of `to`.
members_step next_members_step(const replica_info& leader, node_id from, node_id to,
                               const std::string& address);
// For the source, once the members are changed.
proto::HostRequest order_to_delete_source(const replica_info& leader);

}  // namespace troupe
