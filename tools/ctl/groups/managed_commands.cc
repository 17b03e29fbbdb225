#include "tools/ctl/groups/managed_commands.h"

#include <algorithm>
#include <iostream>
#include <string>
#include <thread>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/groups/last_announcement.h"
#include "actors/groups/placement/announcement_json.h"
#include "actors/groups/routing.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/groups/group_commands.h"

namespace troupe::tools {
namespace {

using std::chrono::steady_clock;

absl::StatusOr<proto::Announcement> announcement_at(session& s) {
  TROUPE_TRY_LET(const auto reply, list_at(s.node, system_group, s.chosen.patience));
  if (reply.has_announcement()) return reply.announcement();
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
      absl::StrCat("moves: ", last.directory().paused() ? "paused, " : "", last.running_size(),
                   " running, ", last.waiting(), " waiting (planned by host ", last.planner(), ", ",
                   last.age_ms() / 1000, " s ago)\n");
  for (const auto& m : last.running())
    absl::StrAppend(&text, "moving ", absl::CHexEscape(m.group()),
                    m.from() != 0 ? absl::StrCat(" from host ", m.from()) : "",
                    m.to() != 0 ? absl::StrCat(" to host ", m.to()) : "", " (",
                    absl::CHexEscape(m.reason()), ")\n");
  for (const auto& s : last.stuck()) {
    const auto more = s.count() - s.groups_size();
    absl::StrAppend(&text, "stuck: ", absl::CHexEscape(s.why()), ": ",
                    absl::CHexEscape(absl::StrJoin(s.groups(), ", ")),
                    more != 0 ? absl::StrCat(" and ", more, " more\n") : "\n");
  }
  return text;
}

command_result show_hosts(session& s) {
  TROUPE_TRY_LET(const auto last, announcement_at(s));
  const auto fields = planning::json_of(last);
  return print_result(s.chosen, fields, text_of_hosts(fields.at("hosts")) + text_of_moves(last));
}

// -- changing -------------------------------------------------------------------------------------

// Any replica of the system group passes the command on to its leader.
absl::StatusOr<proto::HostDirectory> change_directory(session& s,
                                                      const proto::DirectoryCommand& command) {
  TROUPE_TRY(announcement_at(s).status());
  TROUPE_TRY_LET(const auto hosts, hosts_known_to(s.node, s.chosen.patience));
  propose m;
  m.commands.add(command.SerializeAsString());
  m.group = id_of_group(system_group);
  proto::HostDirectory directory;
  const auto takes_it = [&](const auto& host) {
    auto node = s.node.connect_to(host.second, s.chosen.patience, host.first);
    const auto answer =
        node.ok() ? node->template ask<outcome>(m, s.chosen.patience) : std::nullopt;
    return answer && !answer->results.empty() &&
           directory.ParseFromString(std::string(*answer->results.begin()));
  };
  if (ask_until(
          s, [&] { return std::ranges::any_of(hosts, takes_it); }, std::identity()))
    return directory;
  return absl::UnavailableError(absl::StrCat("the group ", system_group, " takes no write"));
}

exit_code change_and_report(session& s, const proto::DirectoryCommand& command) {
  return report_change(s, change_directory(s, command).status(), /*has_changed=*/false);
}

template <bool Pauses>
command_result set_paused(session& s) {
  proto::DirectoryCommand command;
  command.set_pause(Pauses);
  return change_and_report(s, command);
}

exit_code undrain(session& s, node_id host) {
  proto::DirectoryCommand command;
  command.set_undrain(host.value);
  return change_and_report(s, command);
}

// The timeout counts from the last progress, and not while one of the host's replicas moves.
absl::Status await_empty(session& s, node_id host, uint64_t version) {
  // A planner may be between two rounds, or be changing.
  const auto timeout = s.chosen.patience + std::chrono::seconds(5);
  auto deadline = steady_clock::now() + timeout;
  for (uint64_t left = UINT64_MAX;; std::this_thread::sleep_for(std::chrono::milliseconds(100))) {
    TROUPE_TRY_LET(const auto last, announcement_at(s));
    if (last.planner() != 0 && last.directory().version() >= version) {
      const auto seen = std::ranges::find(last.hosts(), host.value, &proto::Announcement::Host::id);
      const auto now = seen != last.hosts().end() ? seen->replicas() : 0;
      if (now == 0) return absl::OkStatus();
      const bool is_moving =
          std::chrono::milliseconds(last.age_ms()) < timeout &&
          std::ranges::count(last.running(), host.value, &proto::Announcement::Move::from) != 0;
      if (now < left) std::cerr << absl::StrCat("host ", host.value, " has ", now, " replicas\n");
      if (now < left || is_moving) deadline = steady_clock::now() + timeout;
      left = std::min(left, now);
    }
    if (steady_clock::now() < deadline) continue;
    std::cerr << text_of_moves(last);
    return absl::UnavailableError("the host is not empty yet, and stays drained");
  }
}

}  // namespace

absl::StatusOr<bool> are_hosts_managed(session& s) {
  TROUPE_TRY_LET(const auto reply, list_at(s.node, system_group, s.chosen.patience));
  return reply.has_announcement();
}

command_result drain_managed_host(session& s, node_id host) {
  proto::DirectoryCommand command;
  command.set_drain(host.value);
  const auto directory = change_directory(s, command);
  if (!directory.ok()) return report_change(s, directory.status(), /*has_changed=*/false);
  if (std::ranges::count(directory->drained(), host.value) == 0)
    return absl::InvalidArgumentError(absl::StrCat("host ", host.value, " is not known"));
  return report_change(s, await_empty(s, host, directory->version()), /*has_changed=*/true);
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
