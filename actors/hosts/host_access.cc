#include "actors/hosts/host_access.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/hosts/last_announcement.h"
#include "actors/hosts/routing.h"

namespace troupe {
namespace {

std::string command_in(const proto::HostRequest& request) {
  const auto& wish = request.wish();
  if (request.has_found()) return "init";
  if (request.has_start()) return "a replica of " + request.start().name();
  if (request.has_stop()) return "the deletion of " + request.stop().name();
  if (!request.has_wish()) return request.ShortDebugString();
  if (wish.is_removed()) return "remove-group " + wish.name();
  return wish.wished().empty()
             ? "unpin " + wish.name()
             : absl::StrCat(wish.name(), " on hosts ", absl::StrJoin(wish.wished(), ","));
}

needed_access access_for_host_command(const std::string& bytes) {
  proto::HostRequest request;
  if (!request.ParseFromString(bytes) || request.has_announce() || request.has_news())
    return {access_role::member};
  if (request.has_list() || request.has_catalog()) return {};
  return {access_role::operator_role, command_in(request)};
}

needed_access access_for_cluster_map(frames_view commands) {
  proto::ClusterMapCommand command;
  if (commands.size() == 1 && command.ParseFromString(std::string(*commands.begin()))) {
    if (command.has_drain())
      return {access_role::operator_role, absl::StrCat("drain ", command.drain())};
    if (command.has_undrain())
      return {access_role::operator_role, absl::StrCat("undrain ", command.undrain())};
    if (command.has_pause())
      return {access_role::operator_role, command.pause() ? "pause-moves" : "resume-moves"};
  }
  return {access_role::member, "a change of the list of hosts"};
}

}  // namespace

access_rules access_rules_of_host(const std::weak_ptr<const replica_set>& replicas) {
  const auto find = [replicas](group_id group) {
    const auto all = replicas.lock();
    return (all ? all->find(group) : std::nullopt).value_or(replica_set::replica());
  };
  const auto format_of = [find](group_id group) {
    auto node = find(group).node;
    return node.ok() ? node->extension<format_of_node>().format : nullptr;
  };
  const auto of_own_group = [own = id_of_group(system_group)](group_id group,
                                                              frames_view commands) {
    return group == own ? std::optional(access_for_cluster_map(commands)) : std::nullopt;
  };
  return {format_of, of_own_group, access_for_host_command,
          [find](group_id group) { return find(group).record.name(); }};
}

}  // namespace troupe
