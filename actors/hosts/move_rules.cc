#include "actors/hosts/move_rules.h"

#include "absl/strings/str_cat.h"
#include "actors/hosts/routing.h"
#include "actors/protocol/messages/wire_vocabulary.h"

namespace troupe {
namespace {

change_members next_change(const replica_info& leader, node_id from, node_id to,
                           const std::string& address) {
  using kind = core::member_change::kind;
  const auto members = members_in(leader);
  change_members next;
  next.only_if.membership = wire::get(leader.members_at());
  const auto remove = [&](node_id id) {
    next.changes.push_back({kind::remove_nodes, {{id, {}}}, {}});
  };
  const bool adds = to && !members.is_voter(to);
  // A learner whose replica was deleted meanwhile has to be added anew.
  if (adds && members.contains(to) && is_replaced(leader, to)) {
    remove(to);
    return next;
  }
  if (adds) next.changes.push_back({kind::add_voters, {{to, {address}}}, {}});
  if (members.contains(from)) remove(from);
  return next;
}

}  // namespace

bool may_retry(raft_errc code) {
  return code != raft_errc::invalid && code != raft_errc::not_allowed;
}

std::string failure_at(node_id host, const admin_reply& reply) {
  const bool unreachable = reply.code == raft_errc::not_leader && reply.why.empty();
  const auto code = to_string(unreachable ? raft_errc::unreachable : reply.code);
  return absl::StrCat("host ", host.value, ": ", reply.why.empty() ? std::string(code) : reply.why);
}

proto::HostRequest order_to_stop(proto::Group group, proto::Group::State why) {
  proto::HostRequest request;
  group.set_state(why);
  *request.mutable_stop() = std::move(group);
  return request;
}

absl::StatusOr<proto::HostRequest> order_to_join(const replica_info& leader, node_id to,
                                                 const replica_info* at_target) {
  if (at_target != nullptr && is_unrelated(*at_target, leader))
    return absl::FailedPreconditionError(absl::StrCat(
        "host ", to.value, " has a replica of another group of this name, as from before a ",
        "restore or recovery; `ctl remove-replica ", leader.group().name(), " ", to.value,
        "` deletes it"));
  proto::HostRequest join;
  *join.mutable_start() = without_founders(leader.group());
  return join;
}

absl::Status check_target_is_free(const replica_info& leader, node_id from, node_id to) {
  const auto members = members_in(leader);
  if (!members.contains(from) || !members.is_voter(to) || members.joint()) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("host ", to.value, " already has a replica of ", leader.group().name()));
}

// The attempts are short, since the move may be cancelled, or its new replica deleted.
members_step next_members_step(const replica_info& leader, node_id from, node_id to,
                               const std::string& address) {
  if (members_in(leader).joint() || !leader.members_committed()) return {};
  auto change = next_change(leader, from, to, address);
  if (change.changes.empty()) return {.is_done = leader.leader() != from.value};
  return {.order = admin_request{.command = std::move(change),
                                 .patience = std::chrono::milliseconds(500),
                                 .group = id_of_group(leader.group().name())}};
}

proto::HostRequest order_to_delete_source(const replica_info& leader) {
  auto ended = leader.group();
  ended.set_moved_at(leader.committed());
  return order_to_stop(std::move(ended), proto::Group::MOVED);
}

}  // namespace troupe
