// `bazel run //tools:ctl -- --node=host:port COMMAND`: asks any member of a running cluster.
#include <algorithm>
#include <optional>
#include <vector>

#include "absl/flags/flag.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "actors/remote.h"
#include "actors/runtime/compat/system.h"
#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"
#include "proto/trace.h"
#include "storage/try.h"
#include "tools/ctl/common/app_identifiers.h"
#include "tools/ctl/common/command.h"
#include "tools/ctl/common/member_words.h"
#include "tools/ctl/groups/group_commands.h"
#include "tools/ctl/groups/host_commands.h"
#include "tools/ctl/groups/host_ids.h"
#include "tools/ctl/groups/managed_commands.h"
#include "tools/flags/address.h"
#include "tools/flags/flags.h"
#include "tools/flags/network_flag.h"
#include "tools/flags/path.h"
#include "tools/flags/tls_flags.h"

ABSL_FLAG(troupe::tools::path, config, {},
          "configuration file with a line `name = value` for each flag; environment variables "
          "TROUPE_CTL_NAME override it, and the command line overrides both");
ABSL_FLAG(
    std::string, node, "127.0.0.1:7101",
    "raft addresses of members, host[:port], separated by commas; the first that responds is used");
ABSL_FLAG(std::string, group, "", "the group that a command is for, if --node is a host of groups");
ABSL_FLAG(absl::Duration, timeout, absl::Seconds(5),
          "timeout for the connection, and again for the reply; a membership change waits as long "
          "for new voters to catch up");
ABSL_FLAG(std::string, network, "troupe",
          "the network that the nodes use: troupe, middleman or middleman-tls");
ABSL_FLAG(std::string, app_identifier, "",
          "on CAF's middleman: one of the program's middleman.app-identifiers, if ctl cannot read "
          "them at --node");
ABSL_FLAG(troupe::tools::path, secret_file, {},
          "file with the cluster's secret, as the nodes have it");
ABSL_FLAG(troupe::tools::path, tls_cert, {},
          "PEM file with the operator's certificate, for nodes with TLS");
ABSL_FLAG(troupe::tools::path, tls_key, {}, "PEM file with the key of that certificate");
ABSL_FLAG(troupe::tools::path, tls_ca, {},
          "PEM file with the CAs that sign the nodes' certificates");
ABSL_FLAG(std::string, tls_name, "",
          "the name in the nodes' certificates, if it is not the host of --node");
ABSL_FLAG(std::string, cluster_name, "", "refuse nodes whose cluster has another name");
ABSL_FLAG(bool, json, false, "print JSON");
ABSL_FLAG(std::string, read, "linearizable",
          "consistency of `get`: linearizable, lease, follower or stale");
ABSL_FLAG(bool, wait, false, "`add-learner` waits until the learner is caught up");
ABSL_FLAG(bool, retain, false, "voters that are removed become learners");
ABSL_FLAG(
    std::string, if_membership, "",
    "change the membership only if the effective one has this log id, as `members` prints it");
ABSL_FLAG(bool, yes, false,
          "`recover` and the commands that change many runs or entities do not ask for "
          "confirmation, `restore` may be partial, and `remove-group` removes a shard");
ABSL_FLAG(bool, stale, false,
          "`backup` and `export` need no quorum and save what the node has applied, which may "
          "lack acknowledged writes");
ABSL_FLAG(bool, skip_functions_and_modules, false,
          "`import` leaves out functions and the data of modules, instead of refusing the file");
ABSL_FLAG(std::string, owner, "",
          "USER[:GROUP] who gets the files when root runs `restore` or `recover`; by default the "
          "owner of the old files, of the directory or of its parent");
ABSL_FLAG(uint64_t, after_index, 0,
          "`restore` and `recover` begin the new log above this index too; needed only when the "
          "clock is wrong");
ABSL_FLAG(uint64_t, request, 0, "`trace` shows only the request with this id; 0: all");
ABSL_FLAG(std::string, traceparent, "",
          "the W3C header of a trace to which the spans of `get`, `put`, `del` or `cas` belong");

namespace troupe::tools {
namespace {

std::vector<command> all_commands() {
  std::vector<command> all;
  for (const auto group :
       {status_commands(), member_commands(), leader_commands(), snapshot_commands(),
        machine_commands(), call_commands(), hold_commands(), group_commands(), host_commands(),
        managed_commands(), entity_commands(), kv_commands(), offline_commands()})
    all.insert(all.end(), group.begin(), group.end());
  return all;
}

// The summaries form a column. That of a long synopsis is on the next line.
std::string help_line(const command& c) {
  constexpr size_t column = 30;
  const auto left = absl::StrCat("  ", c.synopsis, "  ");
  const size_t width = left.size() - (left.ends_with("…  ") ? 2 : 0);  // 3 bytes in UTF-8
  if (width <= column) return absl::StrCat(left, std::string(column - width, ' '), c.summary, "\n");
  return absl::StrCat("  ", c.synopsis, "\n", std::string(column, ' '), c.summary, "\n");
}

std::string usage_text() {
  std::string text =
      "ctl --node=HOST:PORT [--json] COMMAND\n"
      "Asks any member of a running Troupe cluster, at its raft address. Commands:\n";
  for (const auto& c : all_commands())
    if (std::holds_alternative<parser>(c.run)) text += help_line(c);
  absl::StrAppend(&text, "Commands on the files of a node that is not running:\n");
  for (const auto& c : offline_commands()) text += help_line(c);
  return text +
         "The HOST:PORT of a member may stand for its ID.\n"
         "At a host of groups, health, check, backup DIR, snapshot, versions, upgrade, calls, "
         "failures, retry-failures, held and release without --group are for all groups, "
         "and so are verify, recover and restore with a host's directory or backup.\n"
         "Exit codes:\n  most commands: 0 done, 1 refused and nothing changed, 2 usage error, 3 "
         "outcome unknown\n  verify, log:   0 clean, 1 repaired, 2 corrupt, 3 could not be read\n  "
         "health:        0 healthy, 1 unavailable, 4 degraded\n  check:         0 equal, 1 "
         "different, 4 incomplete";
}

struct system_config : caf::actor_system_config {
  system_config() {
    prepare_remote(*this, core::timing{});
    set(compat::setting("scheduler.max-threads"), size_t{1});
  }
};

std::optional<read_mode> parse_mode(const std::string& word) {
  if (word == "linearizable") return read_mode::linearizable;
  if (word == "lease") return read_mode::lease;
  if (word == "follower") return read_mode::follower;
  if (word == "stale") return read_mode::stale;
  return std::nullopt;
}

absl::StatusOr<choices> read_choices() {
  choices c;
  c.patience = absl::ToChronoNanoseconds(absl::GetFlag(FLAGS_timeout));
  if (c.patience < std::chrono::milliseconds(1) || c.patience > std::chrono::hours(1))
    return absl::InvalidArgumentError("--timeout: must be from 1ms to 1h");
  const auto mode = parse_mode(absl::AsciiStrToLower(absl::GetFlag(FLAGS_read)));
  if (!mode)
    return absl::InvalidArgumentError("--read: must be linearizable, lease, follower or stale");
  c.mode = *mode;
  c.json = absl::GetFlag(FLAGS_json);
  c.wait = absl::GetFlag(FLAGS_wait);
  c.retain = absl::GetFlag(FLAGS_retain);
  c.yes = absl::GetFlag(FLAGS_yes);
  c.stale = absl::GetFlag(FLAGS_stale);
  c.skip_functions_and_modules = absl::GetFlag(FLAGS_skip_functions_and_modules);
  c.owner = absl::GetFlag(FLAGS_owner);
  c.after_index = log_index(absl::GetFlag(FLAGS_after_index));
  c.request = absl::GetFlag(FLAGS_request);
  c.trace = trace_context::parse(absl::GetFlag(FLAGS_traceparent));
  if (!c.trace.exists() && !absl::GetFlag(FLAGS_traceparent).empty())
    return absl::InvalidArgumentError("--traceparent: must be 00-TRACE_ID-SPAN_ID-FLAGS");
  if (const auto text = absl::GetFlag(FLAGS_if_membership); !text.empty()) {
    auto id = parse_log_id(text);
    if (!id.ok())
      return absl::InvalidArgumentError(absl::StrCat("--if_membership: ", id.status().message()));
    c.if_membership = *id;
  }
  return c;
}

bool fits_synopsis(words line, std::string_view synopsis) {
  constexpr size_t max_arguments = 64;
  const size_t named = std::ranges::count(synopsis, ' ');
  const bool repeats = synopsis.ends_with("…") || synopsis.ends_with("...");
  const bool last_is_optional = synopsis.find(" [") != std::string_view::npos;
  const size_t given = line.size() - 1;
  return given >= named - (last_is_optional ? 1 : 0) && given <= (repeats ? max_arguments : named);
}

absl::StatusOr<command> read_command(words line) {
  const auto wrong = [](const auto&... why) {
    return absl::InvalidArgumentError(absl::StrCat(why...));
  };
  if (line.empty()) return wrong("a command is missing; --help lists them");
  const auto known = all_commands();
  const auto c = std::ranges::find(known, line[0], &command::name);
  if (c == known.end()) {
    std::vector<std::string> names;
    for (const auto& k : known) names.push_back(k.name());
    return wrong("'", line[0], "' is not a command", did_you_mean(line[0], names),
                 "; --help lists them");
  }
  if (!fits_synopsis(line, c->synopsis)) return wrong("use: ", c->synopsis);
  return *c;
}

// Before a node is asked, any id will do in place of an address.
absl::Status check_arguments(const command& given, std::vector<std::string> line) {
  for (const auto i : addresses_for_ids(line, given)) line[i] = absl::StrCat(UINT32_MAX - i);
  return std::get<parser>(given.run)(words(line).subspan(1)).status();
}

command_result run_at(session s, const command& given, std::vector<std::string> line) {
  for (const auto i : addresses_for_ids(line, given)) {
    TROUPE_TRY_LET(const auto id, id_at(s, line[i]));
    line[i] = absl::StrCat(id.value);
  }
  TROUPE_TRY_LET(const auto act, std::get<parser>(given.run)(words(line).subspan(1)));
  if (std::ranges::count(entity_commands(), line[0], &command::name) > 0 &&
      !absl::GetFlag(FLAGS_group).empty())
    return absl::InvalidArgumentError("--group: this command finds its shards itself");
  for (const auto of_hosts :
       {group_commands(), host_commands(), managed_commands(), entity_commands()})
    if (std::ranges::count(of_hosts, line[0], &command::name) > 0) return act(s);
  if (s.node.has_groups() && absl::GetFlag(FLAGS_group).empty()) {
    TROUPE_TRY_LET(const auto for_all, action_for_all_groups(line, act));
    if (for_all) return for_all(s);
  }
  TROUPE_TRY_LET(auto target,
                 node_for(absl::GetFlag(FLAGS_group), std::move(s.node), s.chosen.patience));
  session of_group{std::move(target), s.chosen};
  return act(of_group);
}

command_result run_ctl(int argc, char** argv) {
  const auto line = parse_flags({"ctl", usage_text(), "tools/ctl/", "TROUPE_CTL_"}, argc, argv);
  TROUPE_TRY_LET(const auto chosen, read_choices());
  TROUPE_TRY_LET(const auto given, read_command(line));
  const auto arguments = words(line).subspan(1);
  trace::verbosity = 0;  // ctl prints these errors itself
  if (const auto* run = std::get_if<offline_action>(&given.run)) return (*run)(arguments, chosen);
  TROUPE_TRY(check_arguments(given, line));
  const tls_files files{absl::GetFlag(FLAGS_tls_cert).text, absl::GetFlag(FLAGS_tls_key).text,
                        absl::GetFlag(FLAGS_tls_ca).text, absl::GetFlag(FLAGS_secret_file).text};
  TROUPE_TRY_LET(const auto tls,
                 read_tls(files, absl::GetFlag(FLAGS_tls_name), /*insecure=*/false));
  TROUPE_TRY_LET(auto network, read_network(absl::GetFlag(FLAGS_network), files, tls));
  network.options.cluster_name = absl::GetFlag(FLAGS_cluster_name);
  const auto addresses = complete_addresses(absl::GetFlag(FLAGS_node));
  if (!addresses.ok())
    return say(usage, as_given(absl::StrCat("--node: ", addresses.status().message())));
  system_config config;
  network.configure(config);
  if (const auto given = absl::GetFlag(FLAGS_app_identifier); !given.empty())
    config.set(compat::setting("middleman.app-identifiers"), std::vector{given});
  else if (network.options.is_middleman())
    adopt_app_identifiers(config, *addresses, tls, chosen.patience);
  caf::actor_system system{config};
  auto node =
      remote_node::connect_to_any(system, *addresses, chosen.patience, {tls, network.options});
  if (!node.ok()) return say_why(node.status());
  // At once: the end of the actor system may take time.
  return conclude(run_at({*std::move(node), chosen}, given, line));
}

}  // namespace
}  // namespace troupe::tools

int main(int argc, char** argv) {
  return troupe::tools::conclude(troupe::tools::run_ctl(argc, argv));
}
