#include "tools/ctl/groups/managed_commands.h"

#include <algorithm>
#include <iostream>
#include <string>
#include <thread>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/hosts/last_announcement.h"
#include "actors/hosts/placement/announcement_json.h"
#include "actors/hosts/routing.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/groups/group_commands.h"

namespace troupe::tools {
namespace {

using std::chrono::steady_clock;

absl::StatusOr<proto::HostReply> list_managed_host(session& s) {
  TROUPE_TRY_LET(auto reply, list_at(s.node, system_group, s.chosen.patience));
  if (reply.has_announcement()) return reply;
  return absl::FailedPreconditionError(
      "the hosts do not manage themselves yet; each needs --troupe.manage-hosts");
}

// -- showing --------------------------------------------------------------------------------------

std::string text_of_hosts(const nlohmann::json& hosts) {
  std::string text;
  for (const auto& h : hosts) {
    const auto field = [&](const char* name) {
      return absl::CHexEscape(h.at(name).get<std::string>());
    };
    absl::StrAppend(&text, "host ", h.at("id").dump(), " at ", field("address"),
                    field("zone").empty() ? "" : ", zone ", field("zone"), ": ", field("state"),
                    h.at("drained").get<bool>() ? ", drained, " : ", ", h.at("replicas").dump(),
                    " replicas, leads ", h.at("leads").dump(), "\n");
  }
  return text;
}

std::string text_of_moves(const proto::Announcement& last) {
  if (last.planner() == 0) return "no planner has reported to this host yet\n";
  auto text =
      absl::StrCat("moves: ", last.cluster_map().paused() ? "paused, " : "", last.running_size(),
                   " running, ", last.waiting(), " waiting (planned by host ", last.planner(), ", ",
                   last.age_ms() / 1000, " s ago)\n");
  if (planning::is_outdated(last))
    absl::StrAppend(&text, "all this may be out of date; `health` shows whether ", system_group,
                    " has a leader\n");
  for (const auto& m : last.running())
    absl::StrAppend(&text, "moving ", absl::CHexEscape(planning::text_of(m)), "\n");
  for (const auto& s : last.stuck())
    absl::StrAppend(&text, "stuck: ", absl::CHexEscape(planning::text_of(s)), "\n");
  return text;
}

command_result show_hosts(session& s) {
  TROUPE_TRY_LET(const auto reply, list_managed_host(s));
  const auto& last = reply.announcement();
  const auto fields = planning::json_of(last);
  return print_result(s.chosen, fields, text_of_hosts(fields.at("hosts")) + text_of_moves(last));
}

// -- changing -------------------------------------------------------------------------------------

// Any replica of the system group passes the command on to its leader.
absl::StatusOr<proto::ClusterMap> change_cluster_map(session& s, const proto::HostReply& listed,
                                                     const proto::ClusterMapCommand& command) {
  propose m;
  m.commands.add(command.SerializeAsString());
  m.group = id_of_group(system_group);
  proto::ClusterMap cluster_map;
  const auto takes_it = [&](const auto& host) {
    auto node = s.node.connect_to(host.address(), s.chosen.patience, node_id(host.id()));
    const auto answer =
        node.ok() ? node->template ask<outcome>(m, s.chosen.patience) : std::nullopt;
    return answer && !answer->results.empty() &&
           cluster_map.ParseFromString(std::string(*answer->results.begin()));
  };
  if (ask_until(
          s, [&] { return std::ranges::any_of(listed.hosts(), takes_it); }, std::identity()))
    return cluster_map;
  return absl::UnavailableError(absl::StrCat("the group ", system_group, " takes no write"));
}

absl::StatusOr<proto::ClusterMap> change_cluster_map(session& s,
                                                     const proto::ClusterMapCommand& command) {
  TROUPE_TRY_LET(const auto listed, list_managed_host(s));
  return change_cluster_map(s, listed, command);
}

absl::Status unknown_host(node_id host) {
  return absl::InvalidArgumentError(absl::StrCat("host ", host.value, " is not known"));
}

template <bool Pauses>
command_result set_paused(session& s) {
  proto::ClusterMapCommand command;
  command.set_pause(Pauses);
  return report_change(s, change_cluster_map(s, command).status(), /*has_changed=*/false);
}

exit_code undrain(session& s, node_id host) {
  proto::ClusterMapCommand command;
  command.set_undrain(host.value);
  const auto cluster_map = change_cluster_map(s, command);
  const bool is_unknown = cluster_map.ok() && host.value > cluster_map->last_id();
  return report_change(s, is_unknown ? unknown_host(host) : cluster_map.status(),
                       /*has_changed=*/false);
}

// The timeout counts from the last progress, and not while one of the host's replicas moves.
exit_code await_empty(session& s, node_id host, uint64_t version) {
  // A planner may be between two passes, or be changing.
  const auto timeout = s.chosen.patience + std::chrono::seconds(5);
  auto deadline = steady_clock::now() + timeout;
  for (uint64_t left = UINT64_MAX;; std::this_thread::sleep_for(std::chrono::milliseconds(100))) {
    const auto reply = list_managed_host(s);
    if (!reply.ok()) return report_change(s, reply.status(), /*has_changed=*/true);
    const auto& last = reply->announcement();
    if (last.planner() != 0 && last.cluster_map().version() >= version) {
      const auto seen = std::ranges::find(last.hosts(), host.value, &proto::Announcement::Host::id);
      const auto now = seen != last.hosts().end() ? seen->replicas() : 0;
      if (now == 0) return report_change(s, absl::OkStatus(), /*has_changed=*/true);
      const bool is_moving =
          std::chrono::milliseconds(last.age_ms()) < timeout &&
          std::ranges::count(last.running(), host.value, &proto::Announcement::Move::from) != 0;
      if (now < left) std::cerr << absl::StrCat("host ", host.value, " has ", now, " replicas\n");
      if (now < left || is_moving) deadline = steady_clock::now() + timeout;
      left = std::min(left, now);
    }
    if (steady_clock::now() < deadline) continue;
    std::cerr << text_of_moves(last);
    return say(unknown,
               absl::StrCat("the host is not empty yet; the drain goes on ",
                            last.cluster_map().paused() ? "after `resume-moves`" : "when it can",
                            ", and `undrain` ends it"));
  }
}

}  // namespace

command_result drain_managed_host(session& s, const proto::HostReply& listed, node_id host) {
  proto::ClusterMapCommand command;
  command.set_drain(host.value);
  const auto cluster_map = change_cluster_map(s, listed, command);
  if (!cluster_map.ok()) return report_change(s, cluster_map.status(), /*has_changed=*/false);
  if (std::ranges::count(cluster_map->drained(), host.value) == 0) return unknown_host(host);
  return await_empty(s, host, cluster_map->version());
}

std::span<const command> managed_commands() {
  static constexpr command all[] = {
      {"hosts", just<show_hosts>, "shows the hosts, what moves, and what is stuck"},
      {"undrain ID", with_id<undrain>, "lets a drained host have replicas again"},
      {"pause-moves", just<set_paused<true>>, "stops the hosts from moving replicas"},
      {"resume-moves", just<set_paused<false>>, "lets them go on"},
  };
  return all;
}

}  // namespace troupe::tools
