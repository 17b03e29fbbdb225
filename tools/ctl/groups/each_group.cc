// Commands for one group that ctl repeats for all groups of the hosts.
#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "actors/entities/program/keys.h"
#include "actors/hosts/last_announcement.h"
#include "actors/hosts/routing.h"
#include "actors/protocol/board/health.h"
#include "tools/ctl/cluster/status_commands.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/groups/group_commands.h"
#include "tools/ctl/groups/host_backup.h"
#include "tools/ctl/groups/host_commands.h"
#include "tools/ctl/groups/managed_commands.h"

namespace troupe::tools {
namespace {

struct group_choice {
  enum class kinds : uint8_t { all, of_program, actors, shards };

  kinds wanted = kinds::all;
  node_id host = {};  // only the replicas on this host; 0: the leaders
};

bool has_live_replica(const host_survey& group, node_id host) {
  return group.at(host) != nullptr && group.at(host)->group().state() == proto::Group::LIVE;
}

bool is_chosen(const group_choice& choice, const std::string& name, const host_survey& group) {
  using kinds = group_choice::kinds;
  if (choice.host) return has_live_replica(group, choice.host);
  if (choice.wanted == kinds::shards)
    return entity_detail::shards_of_kind(group.newest().value_or(proto::Group()).kind()) != 0;
  return choice.wanted == kinds::all || name != system_group;
}

// During an election any replica will do, since a command waits there for the next leader.
node_id host_to_ask(const host_survey& group) {
  if (group.leader()) return group.leader();
  for (const auto& [host, reply] : group.replies)
    if (has_live_replica(group, host)) return host;
  return {};
}

command_result run_in_group(session& s, const group_choice& choice, const action& act,
                            std::string& output) {
  if (choice.wanted == group_choice::kinds::actors)
    if (const auto own = status_of(s); own && own->machine.description.empty()) return done;
  s.chosen.output = &output;
  return act(s);
}

command_result run_in_groups(session& s, const group_choice& choice, const action& act) {
  TROUPE_TRY_LET(const auto found, survey_hosts(s));
  if (choice.host && !found.hosts.has_answered(choice.host))
    return say(refused, absl::StrCat("host ", choice.host.value, " is unknown or does not answer"));
  auto results = nlohmann::json::object();
  std::vector<std::string> failed;
  bool has_output = false;
  for (const auto& [name, group] : found.groups) {
    if (!is_chosen(choice, name, group)) continue;
    std::string output;
    auto at = session_at(s, found, name, choice.host);
    const auto end = at.ok() ? run_in_group(*at, choice, act, output) : at.status();
    if ((end.ok() ? *end : say_why(end.status())) != done) {
      say(refused, "the command has failed for " + absl::CHexEscape(name));
      failed.push_back(name);
    }
    has_output |= !output.empty();
    for (const auto line : absl::StrSplit(output, '\n', absl::SkipEmpty())) {
      if (s.chosen.json)
        results[name] = nlohmann::json::parse(line, nullptr, /*allow_exceptions=*/false);
      else
        print(absl::StrCat(absl::CHexEscape(name), ": ", line, "\n"));
    }
  }
  print_result(s.chosen, {{"groups", results}, {"failed", failed}},
               has_output || !failed.empty() ? "" : "there is no group for this command\n");
  return failed.empty() ? done : degraded;
}

// As for one group, elections get the timeout. So does a new leader that still replays its log.
exit_code show_hosts_health(session& s) {
  const auto has_leader = [](const auto& named) {
    const auto& group = named.second;
    return group.leader() && !group.at(group.leader())->obstacle().ends_with(state_is_loading);
  };
  const auto survey = [&]() -> absl::StatusOr<all_groups> {
    TROUPE_TRY_LET(auto all, survey_hosts(s));
    return with_all_shards(std::move(all));
  };
  const auto found = ask_until(s, survey, [&](const auto& now) {
    return !now.ok() || std::ranges::all_of(now->groups, has_leader);
  });
  if (!found.ok()) return say_why(found.status());
  const auto own = list_at(s.node, system_group, s.chosen.patience);
  if (!own.ok()) return say_why(own.status());
  return report_health(
      s, assess(*found, own->has_announcement() ? &own->announcement().cluster_map() : nullptr));
}

}  // namespace

absl::StatusOr<session> session_at(session& s, const all_groups& found, const std::string& group,
                                   node_id host) {
  if (!host) host = host_to_ask(found.groups.at(group));
  if (!host) return absl::NotFoundError("the group has no leader");
  TROUPE_TRY_LET(auto node, s.node.connect_to(found.known.at(host), s.chosen.patience, host));
  node.select(id_of_group(group));
  return session{std::move(node), s.chosen};
}

absl::StatusOr<action> action_for_all_groups(words line, action act) {
  using kinds = group_choice::kinds;
  const auto& name = line[0];
  if (name == "init") return action(init_hosts);
  if (name == "health") return action(show_hosts_health);
  if (name == "check") return action(check_all_groups);
  if (name == "backup") return parse_host_backup(line.subspan(1));
  group_choice choice;
  if (name == "snapshot")
    choice.host = parse_id(line[1]).value_or(node_id());
  else if (name == "calls" || name == "held" || name == "release")
    choice.wanted = kinds::actors;
  else if (name == "failures" || name == "retry-failures")
    choice.wanted = kinds::shards;
  else if (name == "upgrade" && line.size() > 1)
    choice.wanted = kinds::of_program;  // the system group has no such version
  else if (name != "upgrade" && name != "versions")
    return action();
  return [choice, act = std::move(act)](session& s) { return run_in_groups(s, choice, act); };
}

}  // namespace troupe::tools
