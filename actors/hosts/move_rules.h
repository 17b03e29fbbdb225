// The orders and checks of a move, whether group_admin or the planner's move_runner makes it.
#pragma once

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
// The next step from the leader's members towards a move; no changes when there is none left.
change_members next_change(const replica_info& leader, node_id from, node_id to,
                           const std::string& address);

}  // namespace troupe
