#include "tools/ctl/groups/group_commands.h"

#include <algorithm>
#include <map>
#include <memory>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/entities/program/keys.h"
#include "actors/hosts/group_wishes.h"
#include "actors/hosts/routing.h"
#include "actors/operations/status/json_text.h"
#include "storage/groups/group_storage.h"
#include "storage/try.h"
#include "tools/ctl/common/member_words.h"

namespace troupe::tools {
namespace {

// -- listing --------------------------------------------------------------------------------------

std::vector<uint64_t> voters_of(const replica_info& r) {
  std::vector<uint64_t> ids;
  for (const auto id : members_in(r).voters()) ids.push_back(id.value);
  return ids;
}

// A failure may quote what a machine threw, which must not control a terminal.
std::string line_of(const replica_info& r) {
  const auto head = absl::StrCat(r.group().name(), " (", absl::CHexEscape(r.group().kind()), "): ");
  if (!r.failure().empty())
    return absl::StrCat(head, "FAILED: ", absl::CHexEscape(r.failure()), "\n");
  const auto leader = r.leader() == 0 ? "no leader" : absl::StrCat("leader ", r.leader());
  return absl::StrCat(head, r.role(), ", ", leader, ", term ", r.term(), ", applied ", r.applied(),
                      ", voters ", absl::StrJoin(voters_of(r), ","), r.asleep() ? ", asleep" : "",
                      "\n");
}

nlohmann::json json_of(const replica_info& r) {
  return {{"name", r.group().name()},         {"kind", r.group().kind()},
          {"failure", r.failure()},           {"role", r.role()},
          {"leader_id", r.leader()},          {"term", r.term()},
          {"committed_index", r.committed()}, {"applied_index", r.applied()},
          {"voters", voters_of(r)},           {"asleep", r.asleep()}};
}

command_result show_groups(session& s) {
  TROUPE_TRY_LET(const auto reply, list_at(s.node, "", s.chosen.patience));
  if (!s.chosen.json) {
    for (const auto& r : reply.replicas()) print(line_of(r));
    return done;
  }
  auto groups = nlohmann::json::array();
  auto hosts = nlohmann::json::object();
  for (const auto& r : reply.replicas()) groups.push_back(json_of(r));
  for (const auto& [id, address] : hosts_in(reply)) hosts[absl::StrCat(id.value)] = address;
  print(json_text({{"id", reply.id()}, {"hosts", hosts}, {"groups", groups}}) + "\n");
  return done;
}

// -- changes --------------------------------------------------------------------------------------

// `steps` gets the hosts that the asked one knows.
absl::StatusOr<action> changing(const std::string& group,
                                std::function<absl::Status(group_wishes, host_addresses)> steps) {
  TROUPE_TRY(storage::check_group_name(group));
  return [group, steps = std::move(steps)](session& s) -> command_result {
    TROUPE_TRY_LET(const auto reply, list_at(s.node, group, s.chosen.patience));
    group_admin admin(caller_by(s.node), hosts_in(reply), s.chosen.patience);
    return report_change(s, steps({admin, s.node.is_managed()}, hosts_in(reply)));
  };
}

absl::StatusOr<action> create_group(words w) {
  TROUPE_TRY_LET(const auto nodes, parse_nodes(w.subspan(2)));
  return changing(
      w[0], [nodes, group = w[0], kind = w[1]](group_wishes admin, host_addresses known) {
        host_addresses on;
        for (const auto& [id, node] : nodes) {
          on[id] = node.address.empty() ? known[id] : node.address;
          if (on[id].empty())
            return absl::InvalidArgumentError(
                absl::StrCat("host ", id.value, " is not known; give it as ID=HOST:PORT"));
        }
        return admin.create(group, kind, on);
      });
}

// The host that is asked may lack the kind of a shard.
absl::Status check_is_not_permanent(session& s, const std::string& group) {
  TROUPE_TRY_LET(const auto own, list_at(s.node, system_group, s.chosen.patience));
  const auto record =
      group_admin(caller_by(s.node), hosts_in(own), s.chosen.patience).look_for(group).newest();
  if (!record ||
      (!is_permanent(own, record->kind()) && entity_detail::shards_of_kind(record->kind()) == 0))
    return absl::OkStatus();
  return absl::FailedPreconditionError(
      group + " is needed by the program, and its data would be lost for good; --yes removes it");
}

absl::StatusOr<action> remove_group(words w) {
  TROUPE_TRY_LET(const auto remove,
                 changing(w[0], [group = w[0]](group_wishes admin, const host_addresses&) {
                   auto status = admin.remove(group);
                   if (absl::IsNotFound(status)) discount_last_step();  // the wish to remove it
                   return status;
                 }));
  return [remove, group = w[0]](session& s) -> command_result {
    if (!s.chosen.yes) TROUPE_TRY(check_is_not_permanent(s, group));
    return remove(s);
  };
}

absl::StatusOr<action> unpin_group(words w) {
  return changing(w[0], [group = w[0]](group_wishes admin, const host_addresses&) {
    return admin.unpin(group);
  });
}

// `from` and `to` have one word, or none.
absl::StatusOr<action> moving(const std::string& group, words from, words to) {
  node_id source;
  if (!from.empty()) {
    TROUPE_TRY_LET(source, parse_id(from[0]));
  }
  TROUPE_TRY_LET(const auto targets, parse_nodes(to));
  return changing(group, [=](group_wishes admin, const host_addresses&) {
    if (targets.empty()) return admin.move(group, source, {}, "", group_wishes::pin::no);
    return admin.move(group, source, targets.begin()->first, targets.begin()->second.address,
                      group_wishes::pin::yes);
  });
}

absl::StatusOr<action> move_replica(words w) { return moving(w[0], w.subspan(1, 1), w.subspan(2)); }
absl::StatusOr<action> add_replica(words w) { return moving(w[0], {}, w.subspan(1)); }
absl::StatusOr<action> remove_replica(words w) { return moving(w[0], w.subspan(1), {}); }

}  // namespace

absl::StatusOr<proto::HostReply> list_at(remote_node& host, const std::string& group,
                                         duration timeout) {
  if (!host.has_groups())
    return absl::FailedPreconditionError("this is a single node, and no host of groups");
  proto::HostRequest request;
  request.set_list(group);
  const auto answer =
      host.ask<admin_reply>(admin_request{{}, host_command{request.SerializeAsString()}}, timeout);
  proto::HostReply reply;
  if (answer && answer->code != raft_errc::none && !answer->why.empty())
    return absl::UnavailableError(absl::CHexEscape(answer->why));
  if (!answer || answer->code != raft_errc::none || !reply.ParseFromString(answer->bytes))
    return absl::UnavailableError("the host did not list its groups in time; check that it runs");
  host.keep_to_cluster(reply.cluster_map_id());
  return reply;
}

group_admin::caller caller_by(const remote_node& first) {
  // By id as well: only a new connection checks which host is at the address.
  const auto open = std::make_shared<std::map<std::pair<node_id, std::string>, remote_node>>();
  return
      [&first, open](node_id id, const std::string& address, admin_request request) -> admin_reply {
        if (!open->contains({id, address})) {
          auto host = first.connect_to(address, request.patience, id);
          if (!host.ok())
            return {raft_errc::not_leader, {}, {}, std::string(host.status().message())};
          open->emplace(std::pair(id, address), *std::move(host));
        }
        const auto timeout = request.patience + std::chrono::milliseconds(500);
        if (auto reply = open->at({id, address}).ask<admin_reply>(std::move(request), timeout))
          return *reply;
        open->erase({id, address});
        return {raft_errc::outcome_unknown, {}, {}, "no answer in time"};
      };
}

absl::StatusOr<host_addresses> hosts_known_to(remote_node& host, duration timeout) {
  TROUPE_TRY_LET(const auto reply, list_at(host, only_hosts, timeout));
  return hosts_in(reply);
}

exit_code report_change(const session& s, const absl::Status& status) {
  if (absl::IsUnavailable(status))
    return say(unknown, absl::StrCat(status.message(), "; repeat the command to finish it"));
  if (!status.ok()) return say_why(status);
  return print_result(s.chosen, {{"ok", true}}, "OK\n");
}

std::span<const command> group_commands() {
  static constexpr command all[] = {
      {"groups", just<show_groups>, "lists the asked host's replicas"},
      {"create-group GROUP KIND ID[=HOST:PORT]...", create_group, "creates a group on these hosts"},
      {"remove-group GROUP", remove_group, "deletes a group with all its data"},
      {"move-replica GROUP FROM_ID TO_ID[=HOST:PORT]", move_replica,
       "moves a voter to another host"},
      {"add-replica GROUP ID[=HOST:PORT]", add_replica, "adds a voter to a group"},
      {"remove-replica GROUP ID", remove_replica, "removes a member and deletes its data"},
      {"unpin GROUP", unpin_group, "lets managed hosts place a group again"},
  };
  return all;
}

absl::StatusOr<remote_node> node_for(const std::string& group, remote_node asked,
                                     duration timeout) {
  if (group.empty() && !asked.has_groups()) return asked;
  if (group.empty())
    return absl::InvalidArgumentError(
        "this is a host of groups: name one with --group; `groups` lists them");
  TROUPE_TRY(storage::check_group_name(group));
  asked.select(id_of_group(group));
  const auto has_replica = [](const proto::HostReply& reply) {
    return !reply.replicas().empty() && reply.replicas(0).group().state() == proto::Group::LIVE;
  };
  TROUPE_TRY_LET(const auto own, list_at(asked, group, timeout));
  if (has_replica(own) && !own.replicas(0).failure().empty())
    return absl::FailedPreconditionError(absl::StrCat("the replica on this host does not run: ",
                                                      absl::CHexEscape(own.replicas(0).failure())));
  if (has_replica(own)) return asked;
  for (const auto& [id, address] : hosts_in(own)) {
    auto other = asked.connect_to(address, timeout, id);
    const auto reply = other.ok() ? list_at(*other, group, timeout) : other.status();
    if (reply.ok() && has_replica(*reply) && reply->replicas(0).failure().empty()) return other;
  }
  return absl::NotFoundError(absl::StrCat("no host that answers runs a replica of ", group));
}

}  // namespace troupe::tools
