#include "tools/ctl/groups/managed_commands.h"

#include <algorithm>
#include <string>
#include <thread>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/hosts/last_announcement.h"
#include "actors/hosts/placement/announcement_json.h"
#include "actors/hosts/routing.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/groups/group_commands.h"
#include "tools/ctl/groups/host_pool.h"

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
  if (last.has_pinned())
    absl::StrAppend(&text, absl::CHexEscape(planning::text_of(last.pinned())), "\n");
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
absl::StatusOr<proto::ClusterMap> change_cluster_map(session& s,
                                                     const proto::ClusterMapCommand& command) {
  TROUPE_TRY_LET(const auto listed, list_managed_host(s));
  propose m;
  m.commands.add(command.SerializeAsString());
  m.group = id_of_group(system_group);
  proto::ClusterMap cluster_map;
  const auto answer =
      host_pool(s.node, hosts_in(listed)).write_with_retries(s, m, s.chosen.patience);
  if (answer.ok() && cluster_map.ParseFromString(*answer)) return cluster_map;
  if (absl::IsPermissionDenied(answer.status())) return answer.status();
  return absl::UnavailableError(absl::StrCat("the group ", system_group, " takes no write"));
}

// `cluster_map` is the result of a command, which has no effect for an unknown host.
absl::Status check_had_host(const proto::ClusterMap& cluster_map, node_id host) {
  if (host.value <= cluster_map.last_id()) return absl::OkStatus();
  discount_last_step();
  return absl::InvalidArgumentError(absl::StrCat("host ", host.value, " is not known"));
}

template <bool Pauses>
command_result set_paused(session& s) {
  proto::ClusterMapCommand command;
  command.set_pause(Pauses);
  return report_change(s, change_cluster_map(s, command).status());
}

exit_code undrain(session& s, node_id host) {
  proto::ClusterMapCommand command;
  command.set_undrain(host.value);
  const auto cluster_map = change_cluster_map(s, command);
  return report_change(
      s, cluster_map.ok() ? check_had_host(*cluster_map, host) : cluster_map.status());
}

// The timeout counts from the last progress, and not while one of the host's replicas moves.
absl::Status await_empty(session& s, node_id host, uint64_t version) {
  // A planner may be between two passes, or be changing.
  const auto timeout = s.chosen.patience + std::chrono::seconds(5);
  auto deadline = steady_clock::now() + timeout;
  for (uint64_t left = UINT64_MAX;; std::this_thread::sleep_for(std::chrono::milliseconds(100))) {
    const auto reply = list_managed_host(s);
    TROUPE_TRY(reply.status());
    const auto& last = reply->announcement();
    if (last.planner() != 0 && last.cluster_map().version() >= version) {
      const auto seen = std::ranges::find(last.hosts(), host.value, &proto::Announcement::Host::id);
      const auto now = seen != last.hosts().end() ? seen->replicas() : 0;
      if (now == 0) return absl::OkStatus();
      const bool is_moving =
          std::chrono::milliseconds(last.age_ms()) < timeout &&
          std::ranges::count(last.running(), host.value, &proto::Announcement::Move::from) != 0;
      if (now < left) print_note(absl::StrCat("host ", host.value, " has ", now, " replicas\n"));
      if (now < left || is_moving) deadline = steady_clock::now() + timeout;
      left = std::min(left, now);
    }
    if (steady_clock::now() < deadline) continue;
    print_note(text_of_moves(last));
    return absl::UnavailableError(
        absl::StrCat("the host is not empty yet; the drain goes on ",
                     last.cluster_map().paused() ? "after `resume-moves`" : "when it can",
                     ", and `undrain` ends it"));
  }
}

}  // namespace

absl::Status drain_managed_host(session& s, node_id host) {
  proto::ClusterMapCommand command;
  command.set_drain(host.value);
  TROUPE_TRY_LET(const auto cluster_map, change_cluster_map(s, command));
  TROUPE_TRY(check_had_host(cluster_map, host));
  return await_empty(s, host, cluster_map.version());
}

// The host closes its connections when it has a cluster, so each question needs a new one, and may
// get no answer.
command_result init_hosts(session& s) {
  proto::HostRequest order;
  order.set_found(true);
  const auto answer =
      s.node.ask<admin_reply>(to_admin_request(order, s.chosen.patience), s.chosen.patience);
  if (!answer) return say(unknown, "no answer in time; check with `hosts`");
  if (answer->code != raft_errc::none) return say(refused, absl::CHexEscape(answer->why));
  const auto ask = [&] {
    auto host = s.node.connect_to(s.node.address(), s.chosen.patience);
    return host.ok() ? list_at(*host, system_group, std::chrono::seconds(1)).status()
                     : host.status();
  };
  const auto founded = ask_until(s, ask, std::mem_fn(&absl::Status::ok));
  return founded.ok() ? print_result(s.chosen, nlohmann::json::object(), "done\n")
                      : say(unknown, founded.message());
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
