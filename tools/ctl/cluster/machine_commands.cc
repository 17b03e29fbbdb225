// Commands about the members' state machines: their versions, and whether their states are equal.
#include "tools/ctl/cluster/machine_commands.h"

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/common/command.h"
#include "tools/ctl/report/machine_text.h"

namespace troupe::tools {
namespace {

std::optional<status> status_through_node(session& s, node_id who) {
  auto got = s.node.ask<status>(status_request{who}, s.chosen.patience);
  // Another node may have taken the member's address.
  return got && got->id == who ? got : std::nullopt;
}

// Asks again while the member is not `finished`: for the timeout, or as long as it `works`.
template <class Finished, class Works>
std::optional<status> await_member(session& s, node_id who, Finished finished, Works works) {
  const auto ask = [&] { return status_through_node(s, who); };
  const auto over = [&](const auto& now) { return !now || finished(*now); };
  for (;;)
    if (auto last = ask_until(s, ask, over); over(last) || !works(*last)) return last;
}

member_statuses survey_members(session& s, const status& connected) {
  member_statuses all;
  for (const auto& [id, member] : connected.members.nodes()) all[id] = status_through_node(s, id);
  return all;
}

// Says what an order has done to the cluster version, and returns that version.
cluster_version report_rise(session& s, const status& before) {
  if (before.members.version() >= cluster_version::newest) return before.members.version();
  const auto members = survey_members(s, before);
  const auto now = recorded_version(members);
  if (now > before.members.version())
    say(done, absl::StrCat("the cluster version has risen to ", cluster_version_number(now)));
  if (const auto rest = pending_rise_text(members); !rest.empty())
    say(done, rest + ". Repeat this command when all members are upgraded and up");
  return now;
}

void show(const session& s, const printout& p) {
  print_result(s.chosen, s.chosen.json ? p.json + "\n" : p.text);
}

exit_code explain_order(session& s, const std::optional<admin_reply>& reply) {
  if (reply && reply->code != raft_errc::outcome_unknown) return explain(s, reply);
  return say(unknown, "no answer; the command may or may not take effect");
}

exit_code on_versions(session& s) {
  const auto known = status_of(s);
  if (!known) return say(refused, no_status);
  show(s, describe_versions(survey_members(s, *known)));
  return done;
}

exit_code upgrade(session& s, std::optional<machine_version> to) {
  const auto known = status_of(s);
  if (!known) return say(refused, no_status);
  // Without a newer common version, the leader's refusal names the member that lacks it.
  if (!to) {
    const auto members = survey_members(s, *known);
    auto newest = known->machine.version;
    for (const auto& [id, own] : members)
      if (own) newest = std::max(newest, own->machine.offer.supported.newest);
    const auto common = common_version(members);
    to = common > known->machine.version ? common : newest;
  }
  const auto reply = ask_until(
      s, [&] { return ask_cluster(s, switch_version{*to}); },
      [](const auto& r) { return !r || r->code != raft_errc::busy; });
  if (reply && reply->code == raft_errc::not_ready) return say(refused, reply->why);
  if (!reply || reply->code != raft_errc::none) return explain_order(s, reply);
  const auto cluster = cluster_version_number(report_rise(s, *known));
  return print_result(s.chosen, {{"machine_version", to->value}, {"cluster_version", cluster}},
                      absl::StrCat("the cluster runs version ", to->value, "\n"));
}

absl::StatusOr<action> parse_upgrade(words args) {
  uint64_t to = 0;
  if (args.empty()) return [](session& s) { return upgrade(s, std::nullopt); };
  if (!absl::SimpleAtoi(args[0], &to))
    return absl::InvalidArgumentError(absl::StrCat("'", args[0], "' is not a version"));
  return [to](session& s) { return upgrade(s, machine_version(to)); };
}

exit_code on_check(session& s) {
  const auto compared = compare_states(s);
  const auto* result = std::get_if<check_result>(&compared);
  if (result == nullptr) return std::get<exit_code>(compared);
  show(s, result->shown);
  if (result->is == check_result::level::different) return refused;
  return result->is == check_result::level::equal ? done : degraded;
}

exit_code rebuild_member(session& s, node_id who) {
  if (const auto known = status_of(s);
      known && known->members.contains(who) && !status_through_node(s, who))
    return say(refused, absl::StrCat("node ", who.value, " does not answer"));
  const auto reply = ask_cluster(s, rebuild{who});
  if (!reply || reply->code != raft_errc::none) return explain_order(s, reply);
  const auto last = await_member(
      s, who, [](const status& m) { return m.machine.halted.empty(); },
      [](const status& m) { return m.receiving || m.restoring; });
  if (!last) return say(unknown, "the node does not answer any more; check with `health`");
  if (!last->machine.halted.empty())
    return say(unknown, "the node has no snapshot yet that it can use: " + last->machine.halted);
  const auto end = last->snapshot.value;
  return print_result(
      s.chosen, {{"node_id", who.value}, {"snapshot_index", end}},
      absl::StrCat("node ", who.value, " has the snapshot up to entry ", end, "\n"));
}

// A member that is taking a snapshot gives no digest. Waiting for the end of that snapshot lets the
// next attempt succeed.
bool is_done_with_digest(const status& member, log_index at) {
  const auto& check = member.machine.check;
  return !member.machine.owes_digest(at, member.applied) && !check.pending &&
         (check.digest || !member.making);
}

member_statuses await_digests(session& s, const core::membership& members, log_index at) {
  const auto is_done = [at](const status& m) { return is_done_with_digest(m, at); };
  const auto is_computing = [](const status& m) { return m.machine.check.pending; };
  member_statuses all;
  for (const auto& [id, member] : members.nodes())
    all[id] = await_member(s, id, is_done, is_computing);
  return all;
}

// Whether a member that can give digests was busy with a snapshot or another digest at this entry.
// Unlike a member that is down, it may take part in the next attempt.
bool has_anybody_missed(const member_statuses& all, log_index at) {
  return std::ranges::any_of(all, [at](const auto& member) {
    if (!member.second) return false;
    const auto& check = member.second->machine.check;
    return check.at && (check.at != at || !check.digest);
  });
}

}  // namespace

std::variant<check_result, exit_code> compare_states(session& s) {
  constexpr int max_attempts = 3;
  for (int attempt = 1;; ++attempt) {
    const auto reply = ask_cluster(s, check_states{});
    if (!reply || reply->code != raft_errc::none) return explain_order(s, reply);
    const auto known = status_of(s);
    if (!known) return say(refused, no_status);
    const auto at = reply->at.index;
    const auto all = await_digests(s, known->members, at);
    auto result = assess_digests(all, known->members.voters(), at);
    const bool is_worth_repeating =
        result.is == check_result::level::incomplete && has_anybody_missed(all, at);
    if (!is_worth_repeating || attempt == max_attempts) return result;
  }
}

std::span<const command> machine_commands() {
  static constexpr command all[] = {
      {"versions", just<on_versions>, "shows each member's machine versions"},
      {"upgrade [VERSION]", parse_upgrade,
       "switches to newer machine and cluster versions, for good"},
      {"check", just<on_check>, "compares the states of all members"},
      {"rebuild ID", with_id<rebuild_member>, "replaces a halted member's state by another's"},
  };
  return all;
}

}  // namespace troupe::tools
